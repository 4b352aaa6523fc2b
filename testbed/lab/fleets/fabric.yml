---
# A leaf-spine fabric in which each rack is a subnet.
name: fabric
generation: v5
racks: 3
spines: 4
hosts:
  zookeeper: [1, 1, 1]
  api: [1, 0, 0]
  gateway: [1, 1, 0]
  compute: [2, 2, 2]
  time: [1, 0, 0]
