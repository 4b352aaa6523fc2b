exit_code: 0
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: seen_working on compute01 compute02 compute04 compute05 gw1
incomplete_hosts:
  cas3: not_reached
  compute03: not_reached
  gw2: not_reached
  zk3: not_reached
notes: overlay.tunnel.tested
out_of_service: cas3 compute03 gw2 zk3
outcome: healthy
vms:
  fine: 26
