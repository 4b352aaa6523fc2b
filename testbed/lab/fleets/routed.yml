---
# A leaf-spine fabric in which each host speaks BGP with two leaves.
name: routed
generation: v5
racks: 3
spines: 4
routed_hosts: true
hosts:
  zookeeper: [1, 1, 1]
  api: [1, 0, 0]
  gateway: [1, 1, 0]
  compute: [2, 2, 2]
  time: [1, 0, 0]
