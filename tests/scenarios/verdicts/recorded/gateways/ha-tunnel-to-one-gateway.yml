causes:
- breaks: outside tunnels
  certainty: inferred
  findings:
  - overlay.tunnel.delivery@compute1>gw2#192.0.2.22
  - overlay.tunnel.delivery@gw2>compute1#192.0.2.11
  grouped_by: path
  lost_by_ports:
    outside tunnels: 4b593387 a82677da c25d40f7
exit_code: 2
functions:
  changes: not_tested
  connections: unknown on gw1
  dhcp: not_tested
  metadata: not_offered
  outside: broken on compute1
  tunnels: broken on compute1
gaps: 3
incomplete_hosts:
  192.0.2.31: partial
  192.0.2.32: partial
  192.0.2.33: partial
  compute1: partial
  gw1: partial
  gw2: partial
not_checked:
  compute1:
    overlay: flow_state.delivery
  compute1 gw2:
    nsdb: zookeeper.session
  gw1:
    agent: log.level
    overlay: datapath.flows
    underlay: link.aggregation link.bond link.failover link.flaps
  gw1 gw2:
    bgp: listen
    underlay: port.conflict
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
  affected: 3
  unknown: 1
warnings:
- meta.host.answered@192.0.2.31
- meta.host.answered@192.0.2.32
- meta.host.answered@192.0.2.33
- meta.host.answered@compute1
- meta.host.answered@gw1
- meta.host.answered@gw2
