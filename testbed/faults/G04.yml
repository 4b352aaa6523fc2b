---
# As in the record ha-flow-state-blocked of tests/recorded/gateways.
id: G04
title: The network drops flow state
expect: {causes: [connectivity.filter.replies@*], cards: 1}
lab:
  tunnels: kernel
  connectivity: true
  inject:
    - {on: rtr1, run: /opt/lab/service target start}
    - on: fabric
      run: |
        nft 'add table bridge G04; add chain bridge G04 lost { type filter hook forward priority 0; }'
        nft 'add rule bridge G04 lost udp dport 6677 @th,176,48 0x0e6b00ffffff drop'
  undo:
    - {on: fabric, run: nft delete table bridge G04}
    - {on: rtr1, run: /opt/lab/service target stop}
  evidence:
    - {on: fabric, run: nft list tables, broken: 'bridge G04'}
