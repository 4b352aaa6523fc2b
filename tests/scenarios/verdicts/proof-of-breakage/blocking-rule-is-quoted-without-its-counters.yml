causes:
- breaks: outside tunnels
  certainty: inferred
  findings:
  - underlay.firewall.ports@gw1#tunnel
  lost_by_ports:
    outside tunnels: 1f2cb945 34b26d47 7c3c4f8a 9809f1ef
exit_code: 2
functions:
  changes: not_tested
  connections: unknown on compute1 gw1
  dhcp: unknown on compute1 gw1
  metadata: not_offered
  outside: broken on gw1
  tunnels: broken on gw1
gaps: 1
incomplete_hosts:
  compute1: partial
  gw1: partial
not_checked:
  compute1 gw1:
    agent: packets.processed
    overlay: datapath.lost flow.drops flow.output_port tunnel.dropped tunnel.errors
      tunnel.traffic
  fleet:
    topology: sync
notes: agent.flows.replayed overlay.tunnel.tested
outcome: faults
unconfirmed:
- meta.host.answered@compute1
- meta.host.answered@gw1
vms:
  affected: 4
warnings:
- api.auth@controller
- meta.host.answered@compute1
- meta.host.answered@gw1
- underlay.ping.peer@compute1>gw1#198.18.0.21
