---
id: S08b
title: The network blocks the election port of one ZooKeeper server
hosts: {Z: zookeeper}
expect: {outcome: faults, causes: [zookeeper.peer_ports@Z], never: [zookeeper.mode, zookeeper.quorum, underlay.firewall.ports]}
simulator:
  - {host: Z, append: filtered_ports, value: 3888}
