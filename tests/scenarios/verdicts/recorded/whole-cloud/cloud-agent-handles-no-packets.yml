causes:
- breaks: connections dhcp metadata outside tunnels
  certainty: inferred
  findings:
  - agent.packets.processed@compute1
  lost_by_ports:
    connections dhcp metadata outside tunnels: 5cf6d7d1 5fe0ed7d 84d2ad38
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
  affected: 3
  fine: 4
warnings:
- agent.metadata.requests@compute1#metadata_rejected
- agent.metadata.requests@gw1#metadata_rejected
