---
# The small fleet, with the gateway's agent in a container.
name: container
generation: v5
racks: 2
hosts:
  zookeeper: [1, 0]
  api: [1, 0]
  gateway: [0, 1]
  compute: [1, 1]
  time: [1, 0]
contained_gateways: true
