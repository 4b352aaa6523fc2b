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
    underlay: paths.tested
notes: agent.flows.replayed
outcome: incomplete
provisional:
- underlay.paths.tested@#overlay
vms:
  fine: 6
warnings:
- overlay.tunnel.delivery@compute1>compute5#172.16.3.45
