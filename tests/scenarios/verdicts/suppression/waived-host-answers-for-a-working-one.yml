causes:
- breaks: tunnels
  certainty: direct evidence
  findings:
  - underlay.addr.unique@compute01>compute04#172.16.0.14
  lost_by_ports:
    tunnels: 35ba4785 366bef66 4b1df920 71f34216 93504c56 d24101fc ead5db63
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute01
out_of_service: compute04
outcome: faults
vms:
  affected: 7
  fine: 15
waived:
- overlay.tunnel.delivery@compute04>compute01#172.16.0.14
- underlay.addr.unique@compute04>compute01#172.16.0.14
- underlay.identity.unique@compute01
- underlay.identity.unique@compute04
waived_causes:
- certainty: direct evidence
  findings:
  - underlay.addr.unique@compute04>compute01#172.16.0.14
  symptoms:
    overlay.tunnel.delivery: compute04
    underlay.identity.unique: compute01 compute04
