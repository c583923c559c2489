"""How the local stack reads the program's resources. No emulator is needed."""
