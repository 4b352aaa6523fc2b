causes:
- breaks: outside tunnels
  certainty: direct evidence
  findings:
  - overlay.zone.member@compute2
  lost_by_ports:
    outside tunnels: 3f10dbe8 b72f1bcd
  symptoms:
    agent.log.errors: compute1
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: broken on compute2
  tunnels: broken on compute2
gaps: 1
incomplete_hosts:
  compute1: partial
  compute2: partial
not_checked:
  compute2:
    overlay: mtu.dhcp
  fleet:
    topology: containers load_balancers vpns
outcome: faults
unconfirmed:
- meta.host.answered@compute1
- meta.host.answered@compute2
vms:
  affected: 2
  fine: 2
warnings:
- api.auth@nsdb1
- meta.host.answered@compute1
- meta.host.answered@compute2
