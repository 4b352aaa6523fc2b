causes:
- breaks: connections dhcp outside tunnels
  certainty: direct evidence
  findings:
  - topology.port.vm_admin@compute2#tap3f10dbe8-4c
  lost_by_ports:
    connections dhcp outside tunnels: 3f10dbe8
exit_code: 2
functions:
  changes: not_tested
  connections: broken on compute2
  dhcp: broken on compute2
  metadata: not_offered
  outside: broken on compute2
  tunnels: broken on compute2
incomplete_hosts:
  compute1: partial
  compute2: partial
  gw1: partial
  nsdb1: partial
not_checked:
  fleet:
    topology: containers load_balancers vpns
  nsdb1:
    agent: log.level
notes: overlay.tunnel.tested
outcome: faults
unconfirmed:
- meta.host.answered@compute1
- meta.host.answered@compute2
- meta.host.answered@gw1
- meta.host.answered@nsdb1
vms:
  affected: 1
  fine: 3
warnings:
- api.auth@nsdb1
- meta.host.answered@compute1
- meta.host.answered@compute2
- meta.host.answered@gw1
- meta.host.answered@nsdb1
