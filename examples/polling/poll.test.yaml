jobs: [poll.yaml, ship.yaml]
tests:
  a new row starts one run:
    run: poll-orders
    given:
      poll-orders:
        signalbox_event: '{"event": "order-placed", "id": 7, "fields": {"id": 7}}'
        last: 7
    expect:
      runs: {ship-order: 1}
      task-state: {poll-orders: {last: 7}}
