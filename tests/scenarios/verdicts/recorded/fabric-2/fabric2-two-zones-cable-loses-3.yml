exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: unknown on compute1 compute2 compute3 compute4 compute5 compute6 gw1 gw2
gaps: 1
not_checked:
  api1:
    api: log.errors
  compute1 compute2 compute3 compute4 compute5 compute6 gw1 gw2:
    underlay: mtu.path ping.duplicates ping.peer
  fleet:
    topology: sync
notes: agent.flows.replayed
outcome: incomplete
vms:
  fine: 6
