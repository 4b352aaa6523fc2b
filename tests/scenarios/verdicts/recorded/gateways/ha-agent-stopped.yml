causes:
- certainty: direct evidence
  findings:
  - agent.process.midolman@gw2
  only_capacity: true
  symptoms:
    agent.bindings.port_active: gw2
    bgp.namespace: gw2
    bgp.redundancy: fleet
    nsdb.zookeeper.session: gw2
    overlay.datapath.lost: gw2
    overlay.host.alive: gw2
exit_code: 2
functions:
  changes: unknown on compute1
  connections: unknown on compute1
  dhcp: unknown on compute1
  metadata: not_offered
  outside: not_tested
  tunnels: seen_working on compute1 gw1
gaps: 3
incomplete_hosts:
  192.0.2.31: partial
  192.0.2.32: partial
  192.0.2.33: partial
  compute1: partial
  gw1: partial
not_checked:
  compute1:
    agent: log.errors metadata.requests
    nsdb: events.expired
  compute1 gw1:
    nsdb: zookeeper.session
  fleet:
    zookeeper: sessions
  gw1:
    bgp: listen
    underlay: port.conflict
notes: agent.flows.replayed overlay.tunnel.tested
outcome: faults
unconfirmed:
- meta.host.answered@192.0.2.31
- meta.host.answered@192.0.2.32
- meta.host.answered@192.0.2.33
- meta.host.answered@compute1
- meta.host.answered@gw1
vms:
  unknown: 4
warnings:
- meta.host.answered@192.0.2.31
- meta.host.answered@192.0.2.32
- meta.host.answered@192.0.2.33
- meta.host.answered@compute1
- meta.host.answered@gw1
