causes:
- breaks: changes connections dhcp tunnels
  certainty: inferred
  findings:
  - underlay.kernel.messages@compute01
  lost_by_ports:
    changes connections dhcp tunnels: 35ba4785 366bef66 4b1df920 71f34216 93504c56
      d24101fc ead5db63
  quotes: agent.log.errors
  symptoms:
    agent.bindings.port_active: compute01
    agent.process.started: compute01
    agent.process.uptime: compute01
    nsdb.cassandra.connect: compute01
    nsdb.zookeeper.connect: compute01
    nsdb.zookeeper.session: compute01
    overlay.host.alive: compute01
    underlay.link.carrier: compute01
    underlay.link.oper_up: compute01
    underlay.neigh.peers: compute01 compute04
    underlay.ping.peer: compute01 compute02 compute03 compute04 compute05 gw1 gw2
    underlay.route.default: compute01
    underlay.route.peers: compute01
    underlay.time.sources: compute01
exit_code: 2
functions:
  changes: broken on compute01
  connections: broken on compute01
  dhcp: broken on compute01
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute01
not_checked:
  api1 compute02:
    underlay: time.offset
  compute01:
    agent: log.level
    overlay: datapath.flows
  compute03:
    underlay: link.speed
  compute04:
    overlay: datapath.messages
    underlay: access.apparmor kernel.log kernel.messages
  gw2:
    overlay: flow.drops flow.output_port
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 7
  fine: 22
  not_running: 1
