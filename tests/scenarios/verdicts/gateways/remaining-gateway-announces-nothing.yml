causes:
- breaks: outside
  certainty: inferred
  findings:
  - bgp.routes.advertised@gw2#bgp-a915e18
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: broken on gw2
  tunnels: seen_working on compute01 compute02 compute03 compute04 compute05 gw2
incomplete_hosts:
  gw1: not_reached
notes: overlay.tunnel.tested
out_of_service: gw1 gw2
outcome: faults
vms:
  fine: 29
