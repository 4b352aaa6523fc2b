---
# Never used: the evidence comes from a record.
ansible_connection: local
midonet_replay: "{{ inventory_dir }}/../demo-record"
