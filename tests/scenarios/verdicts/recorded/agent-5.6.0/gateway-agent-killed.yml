causes:
- breaks: outside
  certainty: direct evidence
  findings:
  - agent.process.midolman@gw1
  lost_by_ports:
    outside: 3f10dbe8 4f3f2898 95d46420 b72f1bcd
  symptoms:
    bgp.process: gw1
    bgp.redundancy: fleet
    nsdb.zookeeper.session: gw1
    overlay.datapath.lost: gw1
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
gaps: 1
incomplete_hosts:
  compute1: partial
  compute2: partial
not_checked:
  fleet:
    topology: containers load_balancers vpns
  gw1:
    bgp: neigh peer.address prefixes session session.stable
notes: overlay.tunnel.tested
outcome: faults
unconfirmed:
- meta.host.answered@compute1
- meta.host.answered@compute2
vms:
  affected: 4
warnings:
- api.auth@nsdb1
- meta.host.answered@compute1
- meta.host.answered@compute2
