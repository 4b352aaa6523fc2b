exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: unknown
gaps: 1
not_checked:
  api1:
    api: log.errors
  compute1 compute5:
    overlay: flow.drops flow.output_port
  compute2 compute3 compute4 compute6 gw1 gw2:
    overlay: tunnel.delivery tunnel.destination
  fleet:
    topology: sync
    underlay: paths.tested
notes: agent.flows.replayed overlay.tunnel.tested
outcome: incomplete
provisional:
- underlay.paths.tested@#overlay
vms:
  fine: 6
warnings:
- underlay.ping.quality@compute2>compute3#172.16.2.43
- underlay.ping.quality@compute3>compute2#172.16.1.42
