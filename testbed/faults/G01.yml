---
# As in the record ha-tunnel-to-one-gateway of tests/recorded/gateways.
id: G01
title: The network drops the tunnel between a compute host and one gateway
expect: {causes: [connectivity.tunnel.delivery@compute1>gw2, connectivity.tunnel.delivery@gw2>compute1], cards: 1}
lab:
  tunnels: kernel
  connectivity: true
  inject:
    - {on: rtr1, run: /opt/lab/service target start}
    - on: fabric
      run: |
        nft 'add table bridge G01; add chain bridge G01 lost { type filter hook forward priority 0; }'
        nft 'add rule bridge G01 lost ip saddr 172.16.1.41 ip daddr 172.16.2.32 udp dport 6677 drop'
        nft 'add rule bridge G01 lost ip saddr 172.16.2.32 ip daddr 172.16.1.41 udp dport 6677 drop'
  undo:
    - {on: fabric, run: nft delete table bridge G01}
    - {on: rtr1, run: /opt/lab/service target stop}
  evidence:
    - {on: fabric, run: nft list tables, broken: 'bridge G01'}
