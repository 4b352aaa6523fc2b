exit_code: 0
functions:
  balancers: not_tested
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: seen_working on compute1 gw1
  vpns: not_tested
incomplete_hosts:
  gw1: partial
not_checked:
  controller gw1:
    underlay: time.offset
  fleet:
    topology: sync
notes: agent.flows.replayed
outcome: unexplained
unconfirmed:
- meta.host.answered@gw1
unexplained:
- agent.log.errors@gw1#flow_create_failed
- overlay.datapath.messages@gw1
vms:
  fine: 6
warnings:
- api.auth@controller
- meta.host.answered@gw1
- underlay.time.synced@compute1
- underlay.time.synced@controller
- underlay.time.synced@gw1
