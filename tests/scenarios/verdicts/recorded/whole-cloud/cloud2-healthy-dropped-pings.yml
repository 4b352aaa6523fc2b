exit_code: 0
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_tested
  outside: not_tested
  tunnels: not_tested
notes: agent.packets.processed overlay.flow.drops overlay.tunnel.tested
outcome: healthy
vms:
  fine: 4
