exit_code: 0
functions:
  balancers: degraded
  changes: not_tested
  connections: seen_working on compute1 gw1
  dhcp: not_tested
  metadata: not_offered
  outside: seen_working on gw1
  tunnels: seen_working on compute1 gw1
incomplete_hosts:
  compute1: partial
  gw1: partial
not_checked:
  controller:
    underlay: time.offset
  fleet:
    topology: sync
  gw1:
    underlay: resource.disk
notes: agent.flows.replayed
outcome: degraded
unconfirmed:
- meta.host.answered@compute1
- meta.host.answered@gw1
vms:
  fine: 4
warnings:
- api.auth@controller
- meta.host.answered@compute1
- meta.host.answered@gw1
- topology.load_balancers@
- underlay.time.synced@compute1
- underlay.time.synced@controller
- underlay.time.synced@gw1
