exit_code: 2
functions:
  changes: unknown
  connections: unknown
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: not_tested on compute1
gaps: 1
incomplete_hosts:
  192.0.2.31: partial
  192.0.2.32: partial
  compute1: partial
  gw1: partial
  gw2: partial
not_checked:
  compute1:
    underlay: identity.unique kernel.ovs_matches link.drops link.errors
  compute1 gw2:
    underlay: resource.disk
  fleet:
    zookeeper: quorum
notes: agent.flows.replayed
outcome: incomplete
unconfirmed:
- meta.host.answered@192.0.2.31
- meta.host.answered@192.0.2.32
- meta.host.answered@compute1
- meta.host.answered@gw1
- meta.host.answered@gw2
vms:
  fine: 4
warnings:
- meta.host.answered@192.0.2.31
- meta.host.answered@192.0.2.32
- meta.host.answered@compute1
- meta.host.answered@gw1
- meta.host.answered@gw2
- nsdb.zookeeper.connect@compute1#192.0.2.33:2181
- nsdb.zookeeper.connect@controller#192.0.2.33:2181
- nsdb.zookeeper.connect@gw1#192.0.2.33:2181
- nsdb.zookeeper.connect@gw2#192.0.2.33:2181
- underlay.packets.discarded@gw1#htbDrops
- zookeeper.followers@
