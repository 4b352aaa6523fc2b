causes:
- breaks: tunnels
  certainty: inferred
  findings:
  - underlay.ping.quality@compute1>compute4#172.16.2.44
  - underlay.ping.quality@compute4>compute1#172.16.1.41
  grouped_by: path
  lost_by_ports:
    tunnels: 225eafb0 8726c7b6
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute1 compute4
gaps: 1
not_checked:
  api1:
    api: log.errors
  fleet:
    topology: sync
    underlay: paths.tested
notes: agent.flows.replayed overlay.tunnel.tested
outcome: faults
provisional:
- underlay.paths.tested@#overlay
vms:
  affected: 2
  fine: 4
warnings:
- underlay.ping.quality@compute2>compute4#172.16.2.44
- underlay.ping.quality@compute4>compute2#172.16.1.42
- underlay.ping.server@compute6>zk2#172.16.2.12
