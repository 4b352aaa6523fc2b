exit_code: 0
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_tested
  outside: not_tested
  tunnels: not_tested
not_checked:
  192.0.2.10:
    api: same_cloud
outcome: partial
vms:
  fine: 7
warnings:
- topology.sg.leftovers@
