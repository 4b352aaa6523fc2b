---
# A recording of a real cloud (tests/recorded/whole-cloud), so no host is contacted. `make setup` unpacks it.
# The server db2 has moved to gw1, and its port is still bound to compute1.
all:
  vars:
    ansible_connection: local
    midonet_replay: "{{ inventory_dir }}/../records/demo/broken"
  children:
    compute: {hosts: {compute1: {}, gw1: {}}}
    gateway: {hosts: {gw1: {}}}
    zookeeper: {hosts: {controller: {}}}
    api: {hosts: {controller: {}}}
