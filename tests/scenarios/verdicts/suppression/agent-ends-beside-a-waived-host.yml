causes:
- breaks: changes connections dhcp tunnels
  certainty: direct evidence
  findings:
  - agent.process.midolman@compute02
  lost_by_ports:
    changes connections dhcp tunnels: 17081496 58433096 843a6375 cfdf0e9a
  symptoms:
    agent.bindings.port_active: compute02
    nsdb.zookeeper.session: compute02
    overlay.host.alive: compute02
exit_code: 2
functions:
  changes: broken on compute02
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
  affected: 4
  fine: 17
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
