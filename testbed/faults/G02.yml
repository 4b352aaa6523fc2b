---
# As in the record ha-tunnel-between-gateways of tests/recorded/gateways.
id: G02
title: The network drops the tunnel between the gateways
expect: {causes: [connectivity.tunnel.delivery@gw1>gw2, connectivity.tunnel.delivery@gw2>gw1], cards: 1}
lab:
  tunnels: kernel
  connectivity: true
  inject:
    - {on: rtr1, run: /opt/lab/service target start}
    - on: fabric
      run: |
        nft 'add table bridge G02; add chain bridge G02 lost { type filter hook forward priority 0; }'
        nft 'add rule bridge G02 lost ip saddr 172.16.1.31 ip daddr 172.16.2.32 udp dport 6677 drop'
        nft 'add rule bridge G02 lost ip saddr 172.16.2.32 ip daddr 172.16.1.31 udp dport 6677 drop'
  undo:
    - {on: fabric, run: nft delete table bridge G02}
    - {on: rtr1, run: /opt/lab/service target stop}
  evidence:
    - {on: fabric, run: nft list tables, broken: 'bridge G02'}
