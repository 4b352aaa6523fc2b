causes:
- certainty: direct evidence
  findings:
  - underlay.kernel.messages@gw1
  only_capacity: true
  quotes: agent.log.errors underlay.kernel.log
  symptoms:
    agent.bindings.port_active: gw1
    agent.process.started: gw1
    agent.process.uptime: gw1
    bgp.process: gw1
    bgp.redundancy: fleet
    nsdb.cassandra.connect: gw1
    nsdb.zookeeper.connect: gw1
    nsdb.zookeeper.session: gw1
    overlay.host.alive: gw1
    overlay.tunnel.delivery: compute01 compute02 compute03 compute04 compute05 gw1
      gw2
    underlay.link.carrier: gw1
    underlay.link.oper_up: gw1
    underlay.neigh.peers: compute02 compute05 gw1
    underlay.ping.peer: compute01 compute02 compute03 compute04 compute05 gw1 gw2
    underlay.route.default: gw1
    underlay.route.peers: gw1
    underlay.time.sources: gw1
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: not_tested
not_checked:
  gw1:
    agent: log.level
    bgp: neigh peer.address prefixes session session.stable
    overlay: datapath.flows
outcome: faults
vms:
  fine: 29
