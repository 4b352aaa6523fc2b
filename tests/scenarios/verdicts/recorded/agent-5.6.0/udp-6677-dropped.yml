causes:
- breaks: outside tunnels
  certainty: direct evidence
  findings:
  - underlay.firewall.ports@compute2#tunnel
  lost_by_ports:
    outside tunnels: 3f10dbe8 b72f1bcd
  symptoms:
    overlay.tunnel.delivery: compute1
- breaks: connections dhcp outside tunnels
  certainty: inferred
  findings:
  - overlay.datapath.bound_ports@compute2#tap3f10dbe8-4c
  lost_by_ports:
    connections dhcp outside tunnels: 3f10dbe8
  symptoms:
    agent.bindings.port_active: compute2
    vm.tap.datapath: compute2
exit_code: 2
functions:
  changes: not_tested
  connections: broken on compute2
  dhcp: broken on compute2
  metadata: not_offered
  outside: broken on compute2
  tunnels: broken on compute2
not_checked:
  fleet:
    topology: containers load_balancers vpns
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 2
  fine: 2
warnings:
- api.auth@nsdb1
