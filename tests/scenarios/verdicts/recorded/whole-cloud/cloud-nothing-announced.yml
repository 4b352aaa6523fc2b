causes:
- breaks: outside
  certainty: direct evidence
  findings:
  - topology.promises@
  lost_by_ports:
    outside: 119af63a 24c149b9 4e7b5493 5cf6d7d1 5fe0ed7d 84d2ad38 a2ab7fc6
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_tested
  outside: broken
  tunnels: seen_working on compute1 gw1
not_checked:
  fleet:
    topology: sync
notes: bgp.uplink.replies
outcome: faults
vms:
  affected: 7
