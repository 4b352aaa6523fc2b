causes:
- breaks: connections dhcp tunnels
  certainty: inferred
  findings:
  - agent.process.uptime@compute01
  lost_by_ports:
    connections dhcp tunnels: 35ba4785 366bef66 4b1df920 71f34216 93504c56 d24101fc
      ead5db63
exit_code: 2
functions:
  changes: not_tested
  connections: broken on compute01
  dhcp: broken on compute01
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute01
outcome: faults
vms:
  affected: 7
  fine: 22
