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
notes: overlay.tunnel.destination
outcome: healthy
provisional:
- overlay.tunnel.destination@compute1#192.0.2.99
vms:
  fine: 4
