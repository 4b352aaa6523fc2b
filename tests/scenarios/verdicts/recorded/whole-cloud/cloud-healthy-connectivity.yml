exit_code: 0
functions:
  changes: seen_working on compute1 gw1
  connections: seen_working on compute1 gw1
  dhcp: seen_working on compute1 gw1
  metadata: not_tested
  outside: seen_working
  tunnels: seen_working on compute1 gw1
notes: connectivity.times
outcome: healthy
vms:
  fine: 7
