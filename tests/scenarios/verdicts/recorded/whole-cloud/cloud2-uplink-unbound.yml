causes:
- breaks: outside
  certainty: direct evidence
  findings:
  - bgp.uplink.plugged@gw1
  lost_by_ports:
    outside: 14e3fa68 bee1d90b de9a0842 f8b888d7
  symptoms:
    bgp.namespace: gw1
    topology.promises: fleet
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_tested
  outside: broken on gw1
  tunnels: not_tested
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 4
warnings:
- agent.metadata.requests@compute1#metadata_rejected
- agent.metadata.requests@gw1#metadata_rejected
- topology.dead_ends@
