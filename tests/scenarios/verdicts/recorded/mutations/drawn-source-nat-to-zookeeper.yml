causes:
- certainty: inferred
  findings:
  - nsdb.zookeeper.connect@compute1>controller#192.0.2.10:2181
  quotes: agent.log.errors
exit_code: 2
functions:
  changes: not_tested
  connections: seen_working on compute1
  dhcp: not_tested
  metadata: not_offered
  outside: seen_working on gw1
  tunnels: not_tested
not_checked:
  compute1:
    agent: log.level
    overlay: datapath.flows
  controller:
    underlay: time.offset
  fleet:
    topology: sync
notes: agent.flows.replayed overlay.tunnel.tested
outcome: faults
vms:
  fine: 4
warnings:
- api.auth@controller
- underlay.firewall.ports@compute1#zookeeper
- underlay.time.synced@controller
