causes:
- certainty: direct evidence
  findings:
  - underlay.addr.tunnel_ip@compute04#172.16.0.15
  only_capacity: true
  quotes: agent.log.errors
  symptoms:
    agent.process.started: compute04
    agent.process.uptime: compute04
    nsdb.cassandra.connect: compute04
    nsdb.zookeeper.connect: compute04
    nsdb.zookeeper.session: compute04
    overlay.host.alive: compute04
    overlay.tunnel.delivery: compute01 compute02 compute03 compute04 compute05 gw1
      gw2
    underlay.neigh.peers: compute01
    underlay.ping.peer: compute01 compute02 compute03 compute05 gw1 gw2
    underlay.route.peers: compute04
    underlay.time.sources: compute04
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: unknown on compute04
gaps: 2
not_checked:
  compute04:
    agent: log.level
    overlay: datapath.flows mtu.dhcp
    underlay: mtu.consistent mtu.headroom mtu.path mtu.server ping.duplicates ping.peer
      ping.server
outcome: faults
vms:
  fine: 22
warnings:
- underlay.route.default@compute04
