causes:
- breaks: vteps
  certainty: direct evidence
  findings:
  - overlay.vtep.zone@compute1
  lost_by_ports:
    vteps: 8922ca94
  quotes: agent.log.errors underlay.kernel.log
  symptoms:
    agent.log.errors: compute1
exit_code: 2
functions:
  changes: not_tested
  connections: seen_working on compute1 gw1
  dhcp: not_tested
  metadata: not_offered
  outside: seen_working on gw1
  peering: not_tested
  tunnels: seen_working on compute1 gw1
  vteps: broken on compute1
not_checked:
  fleet:
    overlay: vtep.flooding_proxy
    topology: peering.remote_macs sync
notes: agent.flows.replayed
outcome: faults
vms:
  affected: 1
  fine: 3
warnings:
- api.auth@controller
