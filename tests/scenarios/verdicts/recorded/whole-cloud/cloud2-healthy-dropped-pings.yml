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
warnings:
- agent.metadata.requests@compute1#metadata_rejected
- agent.metadata.requests@gw1#metadata_rejected
