causes:
- breaks: outside
  certainty: direct evidence
  findings:
  - topology.promises@
  lost_by_ports:
    outside: 5b300f7e 8922ca94 d775728a
- breaks: changes connections
  certainty: direct evidence
  findings:
  - agent.flows.topology@compute1#tap8922ca94-1d
  lost_by_ports:
    changes connections: 8922ca94
  quotes: agent.log.errors
exit_code: 2
functions:
  changes: broken on compute1
  connections: broken on compute1
  dhcp: not_tested
  insertion: not_tested
  metadata: not_offered
  outside: broken
  peering: not_tested
  tunnels: seen_working on compute1 gw1
  vteps: not_tested
not_checked:
  fleet:
    overlay: vtep.flooding_proxy
    topology: peering.remote_macs peering.route sync
notes: agent.flows.replayed
outcome: faults
unexplained:
- agent.log.errors@gw1#flow_create_failed
- overlay.datapath.messages@gw1
vms:
  affected: 3
  fine: 1
  not_tested: 2
warnings:
- api.auth@controller
- topology.dead_ends@
