---
id: S66
title: The connection tracking table of a compute host is full
hosts: {A: compute, B: agent, C: agent, D: agent, E: agent}
expect: {outcome: faults, causes: [underlay.kernel.conntrack@A], cards: 1}
simulator:
  - {host: A, set: firewall.loaded, to: true}
  - {host: A, set: machine.tracked, to: 262144}
  - {host: A, set: machine.kernel_log, to: [[20, 'nf_conntrack: table full, dropping packet']]}
  - {host: A, set: lossy, to: true}
