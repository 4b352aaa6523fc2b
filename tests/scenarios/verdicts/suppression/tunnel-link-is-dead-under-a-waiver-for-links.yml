causes:
- breaks: changes connections dhcp tunnels
  certainty: direct evidence
  findings:
  - underlay.link.carrier@compute03#eth1
  lost_by_ports:
    changes connections dhcp tunnels: 015a9177 85890064 eef3d6f6
  quotes: agent.log.errors
  symptoms:
    agent.bindings.port_active: compute03
    agent.process.started: compute03
    agent.process.uptime: compute03
    nsdb.cassandra.connect: compute03
    nsdb.zookeeper.connect: compute03
    nsdb.zookeeper.session: compute03
    overlay.host.alive: compute03
    overlay.tunnel.delivery: compute01 compute02 compute03 compute04 compute05 gw1
      gw2
    underlay.link.oper_up: compute03
    underlay.neigh.peers: compute03 gw2
    underlay.ping.peer: compute01 compute02 compute03 compute04 compute05 gw1 gw2
    underlay.route.default: compute03
    underlay.route.peers: compute03
    underlay.time.sources: compute03
exit_code: 2
functions:
  changes: broken on compute03
  connections: broken on compute03
  dhcp: broken on compute03
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute03
ignored_waivers: meta.waiver.exceeded
not_checked:
  compute03:
    agent: log.level
    overlay: datapath.flows
outcome: faults
vms:
  affected: 3
  fine: 26
