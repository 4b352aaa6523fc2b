causes:
- breaks: outside tunnels
  certainty: direct evidence
  findings:
  - overlay.mtu.dhcp@gw1#eth0
  lost_by_ports:
    outside tunnels: 35e08a34 9fbc344f a02cac13 cfe13a5b
- breaks: outside tunnels
  certainty: direct evidence
  findings:
  - overlay.mtu.dhcp@compute1#eth0
  lost_by_ports:
    outside tunnels: 9fbc344f cfe13a5b
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: broken on compute1 gw1
  tunnels: broken on compute1 gw1
incomplete_hosts:
  gw1: partial
not_checked:
  fleet:
    topology: load_balancers
  gw1:
    bgp: listen
    underlay: port.conflict
  nsdb1:
    underlay: kernel.log kernel.messages
outcome: faults
unconfirmed:
- meta.host.answered@gw1
vms:
  affected: 4
warnings:
- api.auth@nsdb1
- meta.host.answered@gw1
