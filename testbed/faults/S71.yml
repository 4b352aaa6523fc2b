---
id: S71
title: The tunnel address of a compute host has too wide a netmask
hosts: {A: compute, B: agent, C: agent, D: agent, E: agent}
expect: {outcome: faults, causes: [underlay.addr.mask@A], cards: 1}
simulator:
  - {host: A, set: links.underlay.addresses, to: [$A.address/12]}
lab:
  hosts: {A: compute1}
  inject:
    - {on: compute1, run: ip addr add 172.16.1.41/16 dev eth1 && ip addr del 172.16.1.41/24 dev eth1}
  undo:
    - {on: compute1, run: ip addr add 172.16.1.41/24 dev eth1 && ip addr del 172.16.1.41/16 dev eth1}
  evidence:
    - {on: compute1, item: underlay.ip_addr, broken: 'inet 172\.16\.1\.41/16'}
  proof_shows: '172\.16\.1\.41/16'
