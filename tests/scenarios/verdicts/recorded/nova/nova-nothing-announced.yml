causes:
- breaks: outside
  certainty: direct evidence
  findings:
  - topology.promises@
  lost_by_ports:
    outside: 0e359ce8 1924901f 40eb72b8 4904bb54 5498e110 9523f11a b56aac0d c1f1f8f4
      ea60cddb f7730318
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_tested
  outside: broken
  tunnels: seen_working on compute1 gw1
not_checked:
  192.0.2.10:
    api: same_cloud
notes: bgp.uplink.replies
outcome: faults
vms:
  affected: 10
  not_running: 1
