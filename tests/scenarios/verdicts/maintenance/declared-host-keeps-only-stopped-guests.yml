exit_code: 0
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: seen_working on compute01 compute02 compute04 compute05 gw1 gw2
notes: overlay.tunnel.tested
out_of_service: compute03
outcome: healthy
vms:
  fine: 26
  not_running: 3
