exit_code: 0
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: seen_working on compute1 compute2 compute3 compute4 compute5 compute6
not_checked:
  api1:
    api: log.errors
  fleet:
    topology: sync
notes: agent.flows.replayed overlay.tunnel.tested
outcome: healthy
vms:
  fine: 6
