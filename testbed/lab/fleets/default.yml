---
# What `make lab ARGS=up` builds. The form is told in ../fleet.py.
name: default
generation: v5
racks: 2
hosts:
  zookeeper: [1, 2]
  cassandra: [1, 0]
  api: [1, 0]
  gateway: [1, 1]
  compute: [2, 2]
  time: [1, 0]
