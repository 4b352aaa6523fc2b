---
id: S12
title: A host uses the tunnel address of another
hosts: {B: agent, A: agent near B}
expect: {outcome: faults, causes: [underlay.addr.unique@A, underlay.addr.unique@B], never: [underlay.ping.peer, overlay.tunnel.oneway], cards: 1}
simulator:
  - {host: A, append: links.underlay.addresses, value: $B.address/24}
lab:
  hosts: {A: compute2, B: compute1}
  expect: {causes: [underlay.addr.unique@A#172.16.1.42, underlay.addr.unique@B#172.16.1.42]}
  inject:
    - {on: compute1, run: . /etc/lab.env; ip addr add 172.16.1.42/24 dev $UNDERLAY_DEVICE}
  undo:
    - {on: compute1, run: . /etc/lab.env; ip addr del 172.16.1.42/24 dev $UNDERLAY_DEVICE}
  evidence:
    - on: compute1
      item: underlay.ip_addr
      broken: 'inet 172\.16\.1\.42/24'
    # Two hosts answer who is asked for.
    - on: api1
      run: arping -b -c 2 -w 3 -I eth1 172.16.1.42
      broken: '(?i)02:6d:01:00:00:29'
  proof_shows: 'inet 172\.16\.1\.42/[\s\S]*inet 172\.16\.1\.42/'
