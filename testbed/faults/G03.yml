---
# As in the record ha-uplink-black-hole of tests/recorded/gateways.
id: G03
title: The upstream router keeps its BGP session with one gateway, and forwards nothing to or from it
expect: {causes: [connectivity.gateway.uplink@gw2#eth2], cards: 1}
lab:
  tunnels: kernel
  connectivity: true
  inject:
    - {on: rtr1, run: /opt/lab/service target start}
    - on: fabric
      run: |
        nft 'add table bridge G03; add chain bridge G03 lost { type filter hook forward priority 0; }'
        nft 'add rule bridge G03 lost iifname "gw2-eth2" ip daddr != 203.0.113.0/24 drop'
        nft 'add rule bridge G03 lost oifname "gw2-eth2" ip saddr != 203.0.113.0/24 drop'
  undo:
    - {on: fabric, run: nft delete table bridge G03}
    - {on: rtr1, run: /opt/lab/service target stop}
  evidence:
    - {on: fabric, run: nft list tables, broken: 'bridge G03'}
