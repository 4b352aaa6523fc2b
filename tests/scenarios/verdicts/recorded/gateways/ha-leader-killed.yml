causes:
- certainty: direct evidence
  findings:
  - zookeeper.process@192.0.2.33
  only_capacity: true
  symptoms:
    nsdb.zookeeper.connect: compute1 controller gw1 gw2
    zookeeper.followers: fleet
    zookeeper.mode: 192.0.2.33
    zookeeper.quorum: fleet
    zookeeper.ruok: 192.0.2.33
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested on compute1
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: not_tested on compute1
incomplete_hosts:
  192.0.2.31: partial
  192.0.2.32: partial
  192.0.2.33: partial
  compute1: partial
  gw1: partial
  gw2: partial
not_checked:
  compute1:
    underlay: identity.unique kernel.ovs_matches link.drops link.errors
  compute1 gw2:
    underlay: resource.disk
notes: agent.flows.replayed
outcome: faults
unconfirmed:
- meta.host.answered@192.0.2.31
- meta.host.answered@192.0.2.32
- meta.host.answered@192.0.2.33
- meta.host.answered@compute1
- meta.host.answered@gw1
- meta.host.answered@gw2
vms:
  fine: 4
warnings:
- meta.host.answered@192.0.2.31
- meta.host.answered@192.0.2.32
- meta.host.answered@192.0.2.33
- meta.host.answered@compute1
- meta.host.answered@gw1
- meta.host.answered@gw2
- underlay.packets.discarded@gw1#htbDrops
