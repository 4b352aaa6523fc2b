causes:
- breaks: outside
  certainty: inferred
  findings:
  - bgp.session@gw1#198.51.100.1
  lost_by_ports:
    outside: 13b4ab58 458a3563 489150ca 9a56d4f9 c9d32325 fa8ea9d7
  symptoms:
    bgp.redundancy: fleet
exit_code: 2
functions:
  balancers: not_tested
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_tested
  outside: broken on gw1
  tunnels: seen_working on compute1 gw1
ignored_waivers: meta.waiver.exceeded
outcome: faults
vms:
  affected: 6
