causes:
- breaks: connections dhcp metadata outside tunnels
  certainty: inferred
  findings:
  - agent.packets.processed@compute1
  lost_by_ports:
    connections dhcp metadata outside tunnels: de9a0842 f8b888d7
exit_code: 2
functions:
  changes: not_tested
  connections: broken on compute1
  dhcp: broken on compute1
  metadata: broken on compute1
  outside: broken on compute1
  tunnels: broken on compute1
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 2
  fine: 2
warnings:
- agent.metadata.requests@compute1#metadata_rejected
- agent.metadata.requests@gw1#metadata_rejected
