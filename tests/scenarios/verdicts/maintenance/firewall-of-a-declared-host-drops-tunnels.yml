causes:
- breaks: tunnels
  certainty: direct evidence
  findings:
  - underlay.firewall.ports@compute02#tunnel
  lost_by_ports:
    tunnels: 17081496 58433096 843a6375 cfdf0e9a
  symptoms:
    overlay.tunnel.delivery: compute01 compute03 compute04 compute05 gw1 gw2
    overlay.tunnel.traffic: compute02
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute02
out_of_service: compute02
outcome: faults
vms:
  affected: 4
  fine: 25
