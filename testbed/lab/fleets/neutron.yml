---
# With OpenStack's Neutron server, which holds the VMs' networks and ports.
name: neutron
generation: v5
racks: 2
hosts:
  zookeeper: [1, 2]
  cassandra: [1, 0]
  api: [1, 0]
  neutron: [1, 0]
  gateway: [1, 1]
  compute: [2, 2]
  time: [1, 0]
