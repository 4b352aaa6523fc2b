exit_code: 0
functions:
  balancers: not_tested
  changes: not_tested
  connections: seen_working on compute1 gw1
  dhcp: not_tested
  metadata: not_offered
  outside: seen_working on gw1
  tunnels: seen_working on compute1 gw1
  vpns: not_tested
incomplete_hosts:
  compute1: partial
  gw1: partial
not_checked:
  compute1:
    underlay: identity.unique kernel.ovs_matches
  controller:
    underlay: time.offset
  fleet:
    topology: sync
notes: agent.flows.replayed
outcome: healthy
unconfirmed:
- meta.host.answered@compute1
- meta.host.answered@gw1
vms:
  fine: 6
warnings:
- api.auth@controller
- meta.host.answered@compute1
- meta.host.answered@gw1
- underlay.time.synced@compute1
- underlay.time.synced@controller
- underlay.time.synced@gw1
