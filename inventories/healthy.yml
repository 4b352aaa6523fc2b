---
# A recording of the cloud of real.yml while it was healthy. No host is contacted.
all:
  vars:
    ansible_connection: local
    midonet_replay: "{{ inventory_dir }}/../records/demo/before"
    # Otherwise its runs would report what has become of the demo's faults.
    midonet_record_dir: records/healthy
  children:
    compute: {hosts: {compute1: {}, gw1: {}}}
    gateway: {hosts: {gw1: {}}}
    zookeeper: {hosts: {controller: {}}}
    cassandra: {hosts: {controller: {}}}
    api: {hosts: {controller: {}}}
