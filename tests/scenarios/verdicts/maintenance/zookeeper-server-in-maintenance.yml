exit_code: 0
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: seen_working on compute01 compute02 compute03 compute04 compute05 gw1 gw2
incomplete_hosts:
  zk1: not_reached
out_of_service: zk1
outcome: healthy
vms:
  fine: 29
