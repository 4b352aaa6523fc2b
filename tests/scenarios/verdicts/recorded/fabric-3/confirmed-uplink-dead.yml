causes:
- breaks: outside tunnels
  certainty: direct evidence
  findings:
  - underlay.paths.fabric@
  lost_by_ports:
    outside tunnels: a55327fa
  symptoms:
    underlay.paths.delivery: compute1 compute3 compute4 compute5 compute6 gw1 gw2
    underlay.ping.peer: compute1 compute3 compute4 compute5 compute6 gw1 gw2
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: broken on compute3
  tunnels: broken on compute3
incomplete_hosts:
  compute3: partial
not_checked:
  api1:
    api: log.errors
  fleet:
    topology: sync
notes: agent.flows.replayed overlay.tunnel.tested
outcome: faults
unconfirmed:
- meta.host.answered@compute3
vms:
  affected: 1
  fine: 5
warnings:
- meta.host.answered@compute3
