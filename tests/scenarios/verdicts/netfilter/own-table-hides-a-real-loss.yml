causes:
- breaks: outside tunnels
  certainty: inferred
  findings:
  - underlay.firewall.ports@compute1#tunnel
  lost_by_ports:
    outside tunnels: de9a0842 f8b888d7
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_tested
  outside: broken on compute1
  tunnels: broken on compute1
gaps: 1
not_checked:
  gw1:
    overlay: tunnel.balance
outcome: faults
unexplained:
- agent.log.errors@gw1
vms:
  affected: 2
  fine: 2
warnings:
- agent.metadata.requests@compute1#metadata_rejected
- agent.metadata.requests@gw1#metadata_rejected
