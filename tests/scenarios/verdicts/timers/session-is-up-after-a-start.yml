exit_code: 0
functions:
  changes: not_tested
  connections: seen_working on compute1
  dhcp: not_tested
  metadata: not_offered
  outside: seen_working on gw1 gw2
  tunnels: seen_working on compute1 gw1 gw2
incomplete_hosts:
  compute1: partial
  gw1: partial
  gw2: partial
not_checked:
  compute1 gw1 gw2:
    underlay: port.conflict
  gw1 gw2:
    bgp: listen
notes: agent.flows.replayed
outcome: healthy
unconfirmed:
- meta.host.answered@compute1
- meta.host.answered@gw1
- meta.host.answered@gw2
vms:
  fine: 4
warnings:
- meta.host.answered@compute1
- meta.host.answered@gw1
- meta.host.answered@gw2
