causes:
- breaks: connections dhcp outside tunnels
  certainty: inferred
  findings:
  - agent.process.started@compute1
  lost_by_ports:
    connections dhcp outside tunnels: 9fbc344f cfe13a5b
  symptoms:
    overlay.datapath.base_ports: compute1
    overlay.datapath.plugging: compute1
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
    topology: load_balancers
  nsdb1:
    underlay: kernel.log kernel.messages
notes: overlay.datapath.bound_ports
outcome: faults
provisional:
- overlay.datapath.bound_ports@compute1#tap9fbc344f-a5
- overlay.datapath.bound_ports@compute1#tapcfe13a5b-6a
- vm.tap.datapath@compute1#tap9fbc344f-a5
- vm.tap.datapath@compute1#tapcfe13a5b-6a
unexplained:
- agent.log.errors@gw1
- api.log.errors@nsdb1
vms:
  affected: 2
  fine: 2
warnings:
- agent.process.stopping@gw1
- api.auth@nsdb1
