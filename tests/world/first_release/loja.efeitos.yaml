# An effects file of the first release, for loja.json.
inicial: ABERTO
rede_de_seguranca: true
estados:
  Reservar:
    tipo: passo
    efeito: estoque reservado
    recusas: [SemEstoqueError]
    resposta: reserva
  Cobrar:
    tipo: passo
    efeito: dinheiro cobrado
    recusas: [CartaoRecusadoError]
    resposta: cobranca
  Confirmar:
    tipo: pivo
    escreve: {status: CONFIRMADO, de: [ABERTO, CONFIRMADO]}
    guarda: true
  Estornar:
    tipo: compensacao
    desfaz: dinheiro cobrado
    pivo_venceu: PedidoJaConfirmadoError
    escreve: {status: DESFAZENDO, de: [ABERTO, DESFAZENDO]}
    tardio: recusa
  Liberar:
    tipo: compensacao
    desfaz: estoque reservado
    tardio: recusa
  RegistrarRecusa: {tipo: registro, diz: nada_feito}
  RegistrarDesfeito: {tipo: registro, diz: desfeito}
  AvisarPessoa:
    tipo: pessoa
    decide: Decidir
    resposta: resposta
    campo: decisao
    respostas:
      - {decisao: DESFAZER, ordena: desfazer}
      - {decisao: ENCERRAR, ordena: encerrar, estado: Encerrado}
  Encerrado: {tipo: encerramento}
  NinguemAvisado: {tipo: falha}
