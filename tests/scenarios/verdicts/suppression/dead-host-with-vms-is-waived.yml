exit_code: 0
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: seen_working on compute01 compute02 compute03 compute04 gw1 gw2
incomplete_hosts:
  compute05: not_reached
notes: overlay.tunnel.tested
out_of_service: compute05
outcome: healthy
vms:
  fine: 21
  waived: 8
waived:
- meta.host.answered@compute05
- overlay.host.alive@compute05
- underlay.neigh.peers@compute02>compute05#172.16.1.15
- underlay.neigh.peers@gw1>compute05#172.16.1.15
- underlay.ping.peer@compute01>compute05#172.16.1.15
- underlay.ping.peer@compute02>compute05#172.16.1.15
- underlay.ping.peer@compute03>compute05#172.16.1.15
- underlay.ping.peer@compute04>compute05#172.16.1.15
- underlay.ping.peer@gw1>compute05#172.16.1.15
- underlay.ping.peer@gw2>compute05#172.16.1.15
waived_causes:
- certainty: direct evidence
  findings:
  - meta.host.answered@compute05
  symptoms:
    overlay.host.alive: compute05
    underlay.neigh.peers: compute02 gw1
    underlay.ping.peer: compute01 compute02 compute03 compute04 gw1 gw2
