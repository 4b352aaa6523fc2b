causes:
- breaks: changes connections outside
  certainty: direct evidence
  findings:
  - underlay.firewall.ports@gw1#minion
  lost_by_ports:
    changes connections outside: 1f2cb945 34b26d47 7c3c4f8a
    connections outside: 9809f1ef
  quotes: agent.log.errors underlay.kernel.log
  symptoms:
    agent.flows.topology: gw1
    agent.log.errors: gw1
- breaks: outside
  certainty: direct evidence
  findings:
  - underlay.mtu.uplink@gw1#eth1
  lost_by_ports:
    outside: 1f2cb945 34b26d47 7c3c4f8a 9809f1ef
- breaks: outside tunnels
  certainty: direct evidence
  findings:
  - underlay.mtu.port@compute1#tnvxlan-overlay
  lost_by_ports:
    outside tunnels: 7c3c4f8a 9809f1ef
  quotes: agent.log.errors underlay.kernel.log
  symptoms:
    overlay.tunnel.errors: compute1
- breaks: connections
  certainty: direct evidence
  findings:
  - vm.tap.mtu@compute1#tap7c3c4f8a-63
  lost_by_ports:
    connections: 7c3c4f8a
exit_code: 2
functions:
  changes: broken on gw1
  connections: broken on compute1 gw1
  dhcp: not_tested
  metadata: not_offered
  outside: broken on compute1 gw1
  tunnels: broken on compute1
gaps: 1
not_checked:
  fleet:
    topology: sync
  gw1:
    agent: flows.topology
notes: agent.flows.replayed
outcome: faults
provisional:
- agent.flows.topology@gw1#eth1
vms:
  affected: 4
warnings:
- api.auth@controller
- underlay.packets.discarded@gw1#IpOutDiscards
