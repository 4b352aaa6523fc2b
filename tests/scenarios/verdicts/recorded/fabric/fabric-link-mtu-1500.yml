causes:
- breaks: tunnels
  certainty: inferred
  findings:
  - overlay.tunnel.delivery@compute3>compute6#172.16.3.46
  - overlay.tunnel.delivery@compute4>compute5#172.16.3.45
  - overlay.tunnel.delivery@compute5>compute4#172.16.2.44
  - underlay.mtu.path@compute1>compute4#172.16.2.44
  - underlay.mtu.path@compute2>compute3#172.16.2.43
  - underlay.mtu.path@compute2>compute4#172.16.2.44
  - underlay.mtu.path@compute3>compute2#172.16.1.42
  - underlay.mtu.path@compute3>compute6#172.16.3.46
  - underlay.mtu.path@compute3>gw1#172.16.1.31
  - underlay.mtu.path@compute4>compute1#172.16.1.41
  - underlay.mtu.path@compute4>compute2#172.16.1.42
  - underlay.mtu.path@compute6>compute3#172.16.2.43
  - underlay.mtu.path@gw1>compute3#172.16.2.43
  grouped_by: multipath
  lost_by_ports:
    tunnels: 8726c7b6 ce1f2e71
  symptoms:
    overlay.tunnel.delivery: compute2 compute4
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute3 compute4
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
