exit_code: 0
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_tested
  outside: not_tested
  tunnels: not_tested
incomplete_hosts:
  compute1: not_reached
notes: overlay.tunnel.tested
out_of_service: compute1
outcome: healthy
vms:
  fine: 5
  unknown: 1
