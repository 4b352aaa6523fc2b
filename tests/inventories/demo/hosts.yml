---
# A recorded fleet, so no host is contacted. Each host's evidence is read from ../demo-record, whose README says where each
# text comes from. Edit that text, run the playbook again, and see what the diagnosis makes of it.
all:
  children:
    compute:
      hosts:
        compute[1:3]: {midonet_labels: {rack: rack1}}
        compute[4:6]: {midonet_labels: {rack: rack2}}
    gateway:
      hosts:
        gw1: {midonet_labels: {rack: rack1}}
        gw2: {midonet_labels: {rack: rack2}}
    zookeeper:
      hosts:
        zk1: {midonet_labels: {rack: rack1}}
        zk[2:3]: {midonet_labels: {rack: rack2}}
    cassandra:
      hosts:
        cas1: {midonet_labels: {rack: rack1}}
        cas2: {midonet_labels: {rack: rack2}}
    api:
      hosts:
        api1: {midonet_labels: {rack: rack1}}
