causes:
- breaks: connections dhcp tunnels
  certainty: direct evidence
  findings:
  - topology.port.bound@compute02#tap58433096-46
  lost_by_ports:
    connections dhcp tunnels: '58433096'
exit_code: 2
functions:
  changes: not_tested
  connections: broken on compute02
  dhcp: broken on compute02
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute02
incomplete_hosts:
  compute05: not_reached
notes: overlay.tunnel.tested
out_of_service: compute05
outcome: faults
vms:
  affected: 1
  fine: 20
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
