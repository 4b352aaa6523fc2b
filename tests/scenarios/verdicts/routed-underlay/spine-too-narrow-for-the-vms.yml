causes:
- breaks: outside tunnels
  certainty: inferred
  findings:
  - underlay.mtu.path@compute1>compute3#172.16.2.43
  - underlay.mtu.path@compute1>compute4#172.16.2.44
  - underlay.mtu.path@compute1>compute5#172.16.3.45
  - underlay.mtu.path@compute1>compute6#172.16.3.46
  - underlay.mtu.path@compute1>gw2#172.16.2.32
  grouped_by: host
  lost_by_ports:
    outside tunnels: 225eafb0
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: broken on compute1
  tunnels: broken on compute1
not_checked:
  api1:
    api: log.errors
  fleet:
    topology: sync
notes: agent.flows.replayed overlay.tunnel.tested
outcome: faults
vms:
  affected: 1
  fine: 5
