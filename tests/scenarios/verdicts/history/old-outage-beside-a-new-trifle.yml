causes:
- breaks: outside
  certainty: inferred
  findings:
  - bgp.session@gw1#198.51.100.1
  lost_by_ports:
    outside: 13b4ab58 458a3563 489150ca 9a56d4f9 c9d32325 fa8ea9d7
  symptoms:
    bgp.redundancy: fleet
- certainty: direct evidence
  findings:
  - cassandra.process@controller
  is_new: true
  only_capacity: true
  symptoms:
    cassandra.native_port: controller
    nsdb.cassandra.connect: compute1 gw1
exit_code: 2
functions:
  balancers: not_tested
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_tested
  outside: broken on gw1
  tunnels: seen_working on compute1 gw1
not_checked:
  controller:
    cassandra: ring
outcome: faults
vms:
  affected: 6
