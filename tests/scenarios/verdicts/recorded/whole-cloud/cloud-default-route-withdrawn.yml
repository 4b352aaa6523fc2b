causes:
- breaks: outside
  certainty: inferred
  findings:
  - bgp.prefixes@gw1#198.51.100.1
  grouped_by: all
  lost_by_ports:
    outside: 119af63a 24c149b9 5cf6d7d1 5fe0ed7d 84d2ad38 a2ab7fc6
  symptoms:
    bgp.routes.default: gw1
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_tested
  outside: broken on gw1
  tunnels: seen_working on compute1 gw1
outcome: faults
vms:
  affected: 6
  fine: 1
