causes:
- certainty: inferred
  findings:
  - agent.config.zk_hosts@compute1
  - agent.config.zk_hosts@gw1
  - agent.config.zk_hosts@gw2
  grouped_by: fleet
exit_code: 2
functions:
  changes: unknown
  connections: unknown
  dhcp: not_tested
  metadata: not_offered
  outside: seen_working on gw1 gw2
  tunnels: seen_working on compute1 gw1 gw2
gaps: 1
incomplete_hosts:
  compute1: partial
  gw1: partial
  gw2: partial
not_checked:
  compute1 gw1 gw2:
    nsdb: zookeeper.connect
    underlay: port.conflict
  fleet:
    zookeeper: followers quorum
  gw1 gw2:
    bgp: listen
notes: agent.flows.replayed
outcome: faults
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
