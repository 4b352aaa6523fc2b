causes:
- breaks: outside tunnels
  certainty: direct evidence
  findings:
  - overlay.tunnel.destination@compute1#192.0.2.99
  lost_by_ports:
    outside tunnels: ea60cddb f7730318
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_tested
  outside: broken on compute1
  tunnels: broken on compute1
not_checked:
  192.0.2.10:
    api: same_cloud
outcome: faults
vms:
  affected: 2
  fine: 2
