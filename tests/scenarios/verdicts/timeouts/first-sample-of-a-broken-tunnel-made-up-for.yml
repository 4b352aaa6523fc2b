causes:
- breaks: outside tunnels
  certainty: inferred
  findings:
  - overlay.tunnel.delivery@gw1>gw2#192.0.2.22
  lost_by_ports:
    outside tunnels: 9941e421
  quotes: bgp.log.errors
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: broken on gw1
  tunnels: broken on gw1
incomplete_hosts:
  192.0.2.31: partial
  192.0.2.32: partial
  192.0.2.33: partial
  gw1: partial
  gw2: partial
not_checked:
  gw2:
    bgp: listen
    underlay: port.conflict
notes: agent.flows.replayed overlay.tunnel.tested
outcome: faults
unconfirmed:
- meta.host.answered@192.0.2.31
- meta.host.answered@192.0.2.32
- meta.host.answered@192.0.2.33
- meta.host.answered@gw1
- meta.host.answered@gw2
vms:
  affected: 1
  fine: 3
warnings:
- meta.host.answered@192.0.2.31
- meta.host.answered@192.0.2.32
- meta.host.answered@192.0.2.33
- meta.host.answered@gw1
- meta.host.answered@gw2
