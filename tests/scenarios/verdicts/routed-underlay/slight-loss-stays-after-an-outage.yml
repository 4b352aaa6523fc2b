exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: unknown
gaps: 1
not_checked:
  api1:
    api: log.errors
  fleet:
    topology: sync
    underlay: paths.fabric
notes: agent.flows.replayed overlay.tunnel.tested
outcome: incomplete
vms:
  fine: 6
