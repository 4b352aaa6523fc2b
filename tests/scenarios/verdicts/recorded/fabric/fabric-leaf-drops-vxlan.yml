causes:
- breaks: tunnels
  certainty: inferred
  findings:
  - overlay.tunnel.delivery@compute1>compute5#172.16.3.45
  - overlay.tunnel.delivery@compute1>compute6#172.16.3.46
  - overlay.tunnel.delivery@compute2>compute5#172.16.3.45
  - overlay.tunnel.delivery@compute2>compute6#172.16.3.46
  - overlay.tunnel.delivery@compute3>compute5#172.16.3.45
  - overlay.tunnel.delivery@compute3>compute6#172.16.3.46
  - overlay.tunnel.delivery@compute4>compute5#172.16.3.45
  - overlay.tunnel.delivery@compute4>compute6#172.16.3.46
  - overlay.tunnel.delivery@compute5>compute1#172.16.1.41
  - overlay.tunnel.delivery@compute5>compute2#172.16.1.42
  - overlay.tunnel.delivery@compute5>compute3#172.16.2.43
  - overlay.tunnel.delivery@compute5>compute4#172.16.2.44
  - overlay.tunnel.delivery@compute6>compute1#172.16.1.41
  - overlay.tunnel.delivery@compute6>compute2#172.16.1.42
  - overlay.tunnel.delivery@compute6>compute3#172.16.2.43
  - overlay.tunnel.delivery@compute6>compute4#172.16.2.44
  grouped_by: path
  lost_by_ports:
    tunnels: 800becb2 cbfc62d7
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute5 compute6
not_checked:
  api1:
    api: log.errors
  fleet:
    topology: sync
notes: agent.flows.replayed overlay.tunnel.tested
outcome: faults
vms:
  affected: 2
  fine: 4
