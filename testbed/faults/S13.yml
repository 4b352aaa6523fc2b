---
id: S13
title: A compute host has lost its tunnel address
hosts: {A: compute}
expect: {outcome: faults, causes: [underlay.addr.tunnel_ip@A], never: [overlay.tunnel.delivery, underlay.ping.peer, nsdb.zookeeper.connect]}
simulator:
  - {host: A, set: links.underlay.addresses, to: []}
lab:
  hosts: {A: compute2}
  inject:
    - {on: compute2, run: . /etc/lab.env; ip addr del $UNDERLAY_INTERFACE dev $UNDERLAY_DEVICE}
  undo:
    - {on: compute2, run: . /etc/lab.env; ip addr add $UNDERLAY_INTERFACE dev $UNDERLAY_DEVICE; ip route replace default via 172.16.1.1}
  evidence:
    - on: compute2
      item: underlay.ip_addr
      healthy: 'inet 172\.16\.1\.42/24 .*eth1'
    - on: api1
      run: midonet-cli -e 'list host'
      healthy: ' name compute2 alive true '
      broken: ' name compute2 alive false '
  proof_shows: '\A(?![\s\S]*172\.16\.1\.42/)[\s\S]*\beth1\b'
