causes:
- breaks: outside
  certainty: direct evidence
  findings:
  - underlay.link.admin_up@gw1#eth1
  lost_by_ports:
    outside: 1f2cb945 34b26d47 7c3c4f8a 9809f1ef
  quotes: underlay.kernel.log
  symptoms:
    bgp.uplink.plugged: gw1
    underlay.link.oper_up: gw1
- breaks: tunnels
  certainty: inferred
  findings:
  - underlay.ping.peer@compute1>gw1#198.18.0.21
  - underlay.ping.peer@gw1>compute1#198.18.0.11
  grouped_by: path
  lost_by_ports:
    tunnels: 1f2cb945 34b26d47 7c3c4f8a 9809f1ef
  quotes: underlay.kernel.log
- breaks: connections
  certainty: direct evidence
  findings:
  - topology.translation@
  lost_by_ports:
    connections: 1f2cb945 7c3c4f8a
- breaks: connections outside
  certainty: direct evidence
  findings:
  - topology.translation@
  lost_by_ports:
    connections outside: 7c3c4f8a
- breaks: outside tunnels
  certainty: inferred
  findings:
  - underlay.firewall.ports@compute1#tunnel
  lost_by_ports:
    outside tunnels: 7c3c4f8a 9809f1ef
exit_code: 2
functions:
  changes: not_tested
  connections: broken
  dhcp: not_tested
  metadata: not_offered
  outside: broken on compute1 gw1
  tunnels: broken on compute1 gw1
not_checked:
  compute1:
    overlay: tunnel.destination
  fleet:
    topology: sync
notes: agent.flows.replayed overlay.tunnel.tested
outcome: faults
vms:
  affected: 4
warnings:
- api.auth@controller
