causes:
- breaks: outside
  certainty: direct evidence
  findings:
  - topology.promises@
  lost_by_ports:
    outside: 4b593387 9941e421 a82677da c25d40f7
exit_code: 2
functions:
  changes: not_tested
  connections: seen_working on gw1
  dhcp: not_tested
  metadata: not_offered
  outside: broken
  tunnels: seen_working on compute1 gw1 gw2
incomplete_hosts:
  192.0.2.31: partial
  192.0.2.32: partial
  192.0.2.33: partial
  compute1: partial
  gw1: partial
  gw2: partial
not_checked:
  compute1:
    agent: log.level
    underlay: port.conflict
  gw2:
    nsdb: zookeeper.session
notes: agent.flows.replayed
outcome: faults
unconfirmed:
- meta.host.answered@192.0.2.31
- meta.host.answered@192.0.2.32
- meta.host.answered@192.0.2.33
- meta.host.answered@compute1
- meta.host.answered@gw1
- meta.host.answered@gw2
vms:
  affected: 4
warnings:
- meta.host.answered@192.0.2.31
- meta.host.answered@192.0.2.32
- meta.host.answered@192.0.2.33
- meta.host.answered@compute1
- meta.host.answered@gw1
- meta.host.answered@gw2
