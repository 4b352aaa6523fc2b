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
  fleet:
    topology: sync
    underlay: paths.fabric
notes: agent.flows.replayed
outcome: incomplete
vms:
  fine: 6
warnings:
- underlay.ping.quality@compute2>gw2#172.16.2.32
- underlay.ping.quality@compute3>compute5#172.16.3.45
- underlay.ping.quality@compute5>compute3#172.16.2.43
- underlay.ping.quality@compute5>gw2#172.16.2.32
- underlay.ping.quality@gw2>compute2#172.16.1.42
- underlay.ping.quality@gw2>compute5#172.16.3.45
