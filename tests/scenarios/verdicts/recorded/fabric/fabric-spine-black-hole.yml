exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: unknown on compute1 compute2 compute3 compute4 compute5 compute6 gw1 gw2
gaps: 2
not_checked:
  api1:
    api: log.errors
  compute1 compute2 compute3 compute4 compute5 compute6 gw1 gw2:
    underlay: ping.peer
  fleet:
    topology: sync
    underlay: paths.tested
notes: agent.flows.replayed
outcome: incomplete
provisional:
- underlay.paths.tested@#overlay
vms:
  fine: 6
warnings:
- overlay.tunnel.delivery@compute5>gw1#172.16.1.31
- overlay.tunnel.delivery@compute6>compute3#172.16.2.43
- overlay.tunnel.delivery@gw1>compute3#172.16.2.43
- overlay.tunnel.delivery@gw2>compute6#172.16.3.46
