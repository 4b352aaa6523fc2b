exit_code: 2
functions:
  changes: unknown on compute1
  connections: unknown on compute1
  dhcp: unknown on compute1
  metadata: not_offered
  outside: seen_working on gw1
  tunnels: seen_working on compute1 gw1
gaps: 2
not_checked:
  compute1:
    agent: flows.topology
    overlay: datapath.upcalls
  fleet:
    topology: sync
notes: agent.flows.replayed
outcome: incomplete
vms:
  fine: 2
  unknown: 2
warnings:
- api.auth@controller
