causes:
- breaks: outside tunnels
  certainty: inferred
  findings:
  - underlay.ping.quality@compute1>gw1#198.18.0.21
  - underlay.ping.quality@gw1>compute1#198.18.0.11
  grouped_by: path
  lost_by_ports:
    outside tunnels: 7c3c4f8a 9809f1ef
    tunnels: 1f2cb945 34b26d47
  symptoms:
    underlay.mtu.path: compute1
    underlay.ping.peer: compute1
exit_code: 2
functions:
  changes: not_tested
  connections: seen_working on compute1 gw1
  dhcp: not_tested
  metadata: not_offered
  outside: broken on compute1
  tunnels: broken on compute1 gw1
not_checked:
  fleet:
    topology: sync
notes: agent.flows.replayed
outcome: faults
vms:
  affected: 4
warnings:
- api.auth@controller
