causes:
- breaks: connections outside tunnels
  certainty: inferred
  findings:
  - overlay.tunnel.delivery@compute1>gw1#172.16.1.12
  - overlay.tunnel.delivery@gw1>compute1#172.16.0.12
  grouped_by: path
  lost_by_ports:
    connections outside tunnels: 03f900db 0dbced01 2b78b30c 37fed53a 49677adc 5ed06542
      69b313f4 77f34e57 7ee25bfb 92c11bf5 94a32147 9a458c9b a1ce81d5 ac136e35 ac80dd39
      b8fb8120 c0005806 d7e12ddf e0205a17 ea795c2b ef5cf5df
  symptoms:
    overlay.flow_state.delivery: compute1
exit_code: 2
functions:
  changes: not_tested
  connections: broken on compute1
  dhcp: not_tested
  metadata: not_offered
  outside: broken on compute1
  tunnels: broken on compute1
not_checked:
  fleet:
    topology: sync
  node2:
    overlay: datapath.messages
    underlay: access.apparmor kernel.log kernel.messages
  node3:
    underlay: link.speed
notes: agent.flows.replayed overlay.tunnel.tested
outcome: faults
vms:
  affected: 21
  fine: 20
