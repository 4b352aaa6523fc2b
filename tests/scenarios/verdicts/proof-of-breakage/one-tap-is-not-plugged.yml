causes:
- breaks: connections dhcp outside tunnels
  certainty: inferred
  findings:
  - overlay.datapath.bound_ports@compute1#tap7c3c4f8a-63
  lost_by_ports:
    connections dhcp outside tunnels: 7c3c4f8a
  symptoms:
    vm.tap.datapath: compute1
exit_code: 2
functions:
  changes: not_tested
  connections: broken on compute1
  dhcp: broken on compute1
  metadata: not_offered
  outside: broken on compute1
  tunnels: broken on compute1
not_checked:
  fleet:
    topology: sync
notes: agent.flows.replayed
outcome: faults
vms:
  affected: 1
  fine: 3
warnings:
- api.auth@controller
