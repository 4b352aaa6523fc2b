exit_code: 2
functions:
  balancers: not_tested
  changes: unknown on compute1
  connections: unknown on compute1
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: seen_working on compute1 gw1
gaps: 1
incomplete_hosts:
  compute1: partial
not_checked:
  compute1:
    agent: flows.topology
  controller:
    underlay: time.offset
notes: agent.flows.replayed
outcome: incomplete
provisional:
- agent.flows.topology@compute1#tapfa8ea9d7-41
unconfirmed:
- meta.host.answered@compute1
unexplained:
- agent.log.errors@compute1#tunnel_peer_unknown
vms:
  fine: 6
  unknown: 1
warnings:
- agent.bindings.flaps@gw1#tapc9d32325-ac
- agent.process.uptime@gw1
- meta.host.answered@compute1
- underlay.time.synced@compute1
- underlay.time.synced@controller
- underlay.time.synced@gw1
