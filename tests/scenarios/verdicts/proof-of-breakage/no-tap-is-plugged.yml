causes:
- breaks: connections dhcp outside tunnels
  certainty: inferred
  findings:
  - overlay.datapath.plugging@compute1
  lost_by_ports:
    connections dhcp outside tunnels: 7c3c4f8a 9809f1ef
  symptoms:
    overlay.datapath.bound_ports: compute1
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
  affected: 2
  fine: 2
warnings:
- api.auth@controller
