causes:
- breaks: tunnels
  certainty: inferred
  findings:
  - underlay.link.errors@compute01#eth1
  lost_by_ports:
    tunnels: 35ba4785 366bef66 4b1df920 71f34216 93504c56 d24101fc ead5db63
  symptoms:
    underlay.ping.quality: compute01 gw1
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute01
outcome: faults
vms:
  affected: 7
  fine: 7
