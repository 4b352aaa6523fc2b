exit_code: 0
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: not_tested
incomplete_hosts:
  gw1: partial
  gw2: partial
not_checked:
  gw1 gw2:
    bgp: listen
    underlay: port.conflict
notes: agent.flows.replayed
outcome: partial
unconfirmed:
- meta.host.answered@gw1
- meta.host.answered@gw2
vms:
  fine: 4
warnings:
- meta.host.answered@gw1
- meta.host.answered@gw2
