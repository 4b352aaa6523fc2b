---
# A recording of a real cloud (tests/recorded/demo), so no host is contacted. `make setup` unpacks it.
# The VM db2 has moved to gw1, and its port is still bound to compute1. The uplink of gw1 is down.
all:
  vars:
    ansible_connection: local
    midonet_replay: "{{ inventory_dir }}/../records/demo/broken"
  children:
    compute: {hosts: {compute1: {}, gw1: {}}}
    gateway: {hosts: {gw1: {}}}
    zookeeper: {hosts: {controller: {}}}
    cassandra: {hosts: {controller: {}}}
    api: {hosts: {controller: {}}}
