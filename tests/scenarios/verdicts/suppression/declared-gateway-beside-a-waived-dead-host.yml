exit_code: 0
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: seen_working on compute01 compute02 compute04 compute05 gw1
incomplete_hosts:
  compute03: not_reached
notes: overlay.tunnel.tested
out_of_service: compute03 gw2 zk2
outcome: healthy
vms:
  fine: 26
  waived: 3
waived:
- meta.host.answered@compute03
- overlay.host.alive@compute03
- underlay.ping.peer@compute01>compute03#172.16.2.14
- underlay.ping.peer@compute02>compute03#172.16.2.14
- underlay.ping.peer@compute04>compute03#172.16.2.14
- underlay.ping.peer@compute05>compute03#172.16.2.14
- underlay.ping.peer@gw1>compute03#172.16.2.14
waived_causes:
- certainty: direct evidence
  findings:
  - meta.host.answered@compute03
  symptoms:
    overlay.host.alive: compute03
    underlay.ping.peer: compute01 compute02 compute04 compute05 gw1
