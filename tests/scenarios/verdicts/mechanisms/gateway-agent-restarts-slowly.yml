causes:
- breaks: connections outside tunnels
  certainty: inferred
  findings:
  - agent.process.uptime@gw1
exit_code: 2
functions:
  changes: not_tested
  connections: broken on gw1
  dhcp: not_tested
  metadata: not_offered
  outside: broken on gw1
  tunnels: broken on gw1
outcome: faults
vms:
  fine: 29
