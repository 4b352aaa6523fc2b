causes:
- breaks: connections outside
  certainty: direct evidence
  findings:
  - overlay.flow_state.delivery@compute03>gw1
  - overlay.flow_state.delivery@compute03>gw2
  grouped_by: host
  lost_by_ports:
    connections outside: 17a4aa70 42d1fbb6 4835160f 92c11bf5 ac136e35 ac80dd39 e91fbae6
      ef5cf5df f2bd4138
exit_code: 2
functions:
  changes: not_tested
  connections: broken on compute03
  dhcp: not_tested
  metadata: not_offered
  outside: broken on compute03
  tunnels: seen_working on compute01 compute02 compute03 compute04 compute05 gw1 gw2
not_checked:
  fleet:
    topology: sync
notes: agent.flows.replayed overlay.flow.drops overlay.tunnel.tested
outcome: faults
vms:
  affected: 9
  fine: 36
