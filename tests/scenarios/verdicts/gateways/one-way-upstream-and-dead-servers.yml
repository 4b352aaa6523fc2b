exit_code: 0
functions:
  changes: not_tested
  connections: seen_working on compute01 compute02 compute03 compute04 compute05
  dhcp: not_tested
  metadata: not_offered
  outside: seen_working on gw1 gw2
  tunnels: seen_working on compute01 compute02 compute03 compute04 compute05 gw1
not_checked:
  fleet:
    topology: sync
notes: agent.flows.replayed agent.packets.processed overlay.flow.drops overlay.tunnel.tested
outcome: healthy
vms:
  fine: 45
