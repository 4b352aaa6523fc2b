exit_code: 0
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: seen_working on compute01 compute02 compute03 compute04 compute05 gw1 gw2
outcome: healthy
vms:
  fine: 29
warnings:
- underlay.time.sources@compute01
- underlay.time.sources@gw2
- underlay.time.sources@zk2
