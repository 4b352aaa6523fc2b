causes:
- breaks: outside
  certainty: direct evidence
  findings:
  - topology.promises@
  lost_by_ports:
    outside: a02cac13
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: broken
  tunnels: seen_working on compute1 gw1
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
  affected: 1
  fine: 3
warnings:
- api.auth@nsdb1
- meta.host.answered@gw1
