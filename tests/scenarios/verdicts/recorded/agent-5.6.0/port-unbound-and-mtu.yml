causes:
- breaks: outside tunnels
  certainty: direct evidence
  findings:
  - underlay.mtu.consistent@gw1#eth0
  lost_by_ports:
    outside tunnels: 3f10dbe8 4f3f2898 95d46420 b72f1bcd
  symptoms:
    underlay.mtu.headroom: gw1
    underlay.mtu.path: gw1
- breaks: connections dhcp outside tunnels
  certainty: direct evidence
  findings:
  - topology.port.bound@compute2#tap3f10dbe8-4c
  lost_by_ports:
    connections dhcp outside tunnels: 3f10dbe8
exit_code: 2
functions:
  changes: not_tested
  connections: broken on compute2
  dhcp: broken on compute2
  metadata: not_offered
  outside: broken on compute2 gw1
  tunnels: broken on compute2 gw1
not_checked:
  fleet:
    topology: containers load_balancers vpns
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 4
warnings:
- api.auth@nsdb1
