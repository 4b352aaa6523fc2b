causes:
- breaks: outside
  certainty: direct evidence
  findings:
  - underlay.link.queue@gw1#eth1
  lost_by_ports:
    outside: 1f2cb945 34b26d47 7c3c4f8a 9809f1ef
  quotes: underlay.kernel.log
- breaks: outside tunnels
  certainty: direct evidence
  findings:
  - underlay.mtu.port@compute1#tnvxlan-overlay
  lost_by_ports:
    outside tunnels: 7c3c4f8a 9809f1ef
  quotes: underlay.kernel.log
- breaks: connections
  certainty: direct evidence
  findings:
  - vm.tap.mtu@compute1#tap7c3c4f8a-63
  lost_by_ports:
    connections: 7c3c4f8a
- breaks: connections
  certainty: direct evidence
  findings:
  - vm.tap.mtu@gw1#tap1f2cb945-df
  lost_by_ports:
    connections: 1f2cb945
- breaks: connections
  certainty: inferred
  findings:
  - underlay.firewall.ports@compute1#minion
  lost_by_ports:
    connections: 7c3c4f8a 9809f1ef
  quotes: agent.log.errors
exit_code: 2
functions:
  changes: not_tested
  connections: broken on compute1 gw1
  dhcp: not_tested
  metadata: not_offered
  outside: broken on compute1 gw1
  tunnels: broken on compute1
not_checked:
  fleet:
    topology: sync
notes: agent.flows.replayed overlay.tunnel.tested
outcome: faults
vms:
  affected: 4
warnings:
- api.auth@controller
