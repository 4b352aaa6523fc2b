exit_code: 2
functions:
  changes: unknown on compute1
  connections: unknown on compute1
  dhcp: not_tested
  insertion: not_tested
  metadata: not_offered
  outside: unknown
  peering: not_tested
  tunnels: seen_working on compute1 gw1
  vteps: not_tested
gaps: 2
not_checked:
  compute1:
    agent: flows.topology
  fleet:
    overlay: vtep.flooding_proxy
    topology: peering.remote_macs peering.route promises sync
notes: agent.flows.replayed
outcome: incomplete
unexplained:
- agent.log.errors@gw1#flow_create_failed
- overlay.datapath.messages@gw1
vms:
  fine: 1
  not_tested: 2
  unknown: 3
warnings:
- api.auth@controller
- topology.dead_ends@
