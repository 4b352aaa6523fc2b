causes:
- breaks: outside tunnels
  certainty: direct evidence
  findings:
  - underlay.paths.fabric@
  lost_by_ports:
    outside tunnels: 67318462 a3bab0fb cdfc5135 e2a09061
  symptoms:
    overlay.tunnel.delivery: compute1 compute2 compute3 compute4
    underlay.paths.delivery: compute1 compute2 compute3 compute4 gw1 gw2
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: broken on compute1 compute2 compute3 compute4
  tunnels: broken on compute1 compute2 compute3 compute4 gw1 gw2
not_checked:
  api1:
    api: log.errors
  fleet:
    topology: sync
notes: agent.flows.replayed overlay.tunnel.tested
outcome: faults
vms:
  affected: 4
