causes:
- breaks: outside
  certainty: inferred
  findings:
  - bgp.session@gw1#198.51.100.1
  lost_by_ports:
    outside: 3f10dbe8 4f3f2898 95d46420 b72f1bcd
  symptoms:
    bgp.redundancy: fleet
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
  outside: broken on compute2 gw1
  tunnels: broken on compute2
not_checked:
  fleet:
    topology: containers load_balancers vpns
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 4
warnings:
- api.auth@nsdb1
- underlay.ping.quality@compute1>compute2#192.0.2.12
