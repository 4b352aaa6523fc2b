causes:
- breaks: connections dhcp tunnels
  certainty: inferred
  findings:
  - overlay.datapath.bound_ports@compute19#tapd8d4443f-c5
  lost_by_ports:
    connections dhcp tunnels: d8d4443f
  symptoms:
    agent.bindings.port_active: compute19
    vm.tap.datapath: compute19
exit_code: 2
functions:
  changes: unknown on compute11 compute13 compute14 compute16
  connections: broken on compute19
  dhcp: broken on compute19
  metadata: not_offered
  outside: unknown on gw2
  tunnels: broken on compute19
gaps: 37
not_checked:
  api1:
    underlay: resource.disk
  cas1 compute04 compute06 compute11 gw1:
    underlay: route.unusual
  cas1 compute07 compute09 compute10 compute14 compute15 compute18 compute20 compute21 zk1:
    underlay: link.flaps
  cas1 compute09 compute15 compute18 compute20:
    underlay: kernel.reassembly packets.discarded resource.cpu resource.iowait route.rp_filter
  cas1 compute11:
    underlay: route.default
  cas1 compute14 compute16 compute17:
    underlay: kernel.log kernel.messages
  cas1 compute14 compute16 compute17 zk2:
    underlay: access.apparmor
  cas1 compute14 compute18 compute20 gw1 gw2 zk1:
    underlay: link.drops link.errors
  cas2:
    cassandra: native_port
  compute01 compute02 compute05 compute16 compute18:
    underlay: name.resolves
  compute01 compute06:
    underlay: neigh.peers neigh.static
  compute01 compute06 compute08 compute09 compute19:
    overlay: flow.drops flow.output_port
  compute01 compute09 compute11 compute14 gw1:
    underlay: ping.duplicates ping.peer ping.quality
  compute02 compute04 compute06 compute11:
    overlay: mtu.dhcp
  compute02 compute05 compute06 compute08 compute11 compute17:
    vm: guest.state
  compute02 compute08 compute11 compute12 compute15 compute16 compute19 zk1:
    underlay: link.speed
  compute02 compute10 compute16:
    underlay: port.conflict
  compute02 compute11:
    agent: version.fleet
  compute03 compute04 compute05 compute15:
    nsdb: zookeeper.session
  compute04:
    underlay: mtu.path
  compute04 compute06 compute15 gw1 gw2:
    zookeeper: clients_present
  compute04 compute06 gw1:
    underlay: addr.mask addr.tunnel_ip addr.unique mtu.consistent mtu.headroom
  compute04 compute11 compute13 compute14 compute16 compute18 gw2:
    agent: jvm.memory
  compute04 compute13 compute15 compute18 gw2:
    agent: log.files
  compute04 compute13 compute18 gw2:
    agent: config.files tools.left
  compute05 compute10 compute17:
    underlay: ipsec.policy
  compute06 compute08 compute09 compute19:
    agent: packets.processed
    overlay: datapath.lost tunnel.dropped tunnel.errors tunnel.traffic
  compute06 compute13 compute16:
    meta: evidence.age
    underlay: time.timezone
  compute07 compute09 compute11 compute16 zk2:
    underlay: time.offset
  compute07 compute09 zk2:
    underlay: time.sources time.synced
  compute07 compute10 compute14 compute15 compute21 zk1:
    underlay: kernel.conntrack link.aggregation link.bond link.failover resource.memory
  compute08:
    underlay: link.queue
  compute09 compute11:
    underlay: kernel.ovs_loaded
  compute09 compute11 gw1:
    underlay: kernel.ovs_matches
  compute09 compute15:
    nsdb: zookeeper.connect
  compute09 compute17:
    underlay: link.filter
  compute09 compute18:
    underlay: resource.load
  compute11:
    underlay: mtu.route route.peers
  compute11 compute13 compute14 compute16:
    agent: log.errors metadata.requests
    nsdb: events.expired
  compute11 compute14 compute18 compute19:
    overlay: datapath.upcalls
  compute12 compute15:
    agent: log.level
    overlay: datapath.flows
  compute14 compute16 compute17:
    overlay: datapath.messages
  compute15:
    agent: host_id.unique
  compute15 gw2:
    agent: process.midolman process.started process.stopping process.wdog
    underlay: process.state
  compute21:
    zookeeper: connections
  fleet:
    bgp: redundancy
    zookeeper: followers
  gw1 zk1:
    underlay: identity.unique
  gw2:
    bgp: config neigh peer.address prefixes routes.default session session.stable
  zk2:
    underlay: access.selinux
    zookeeper: config.files
  zk3:
    zookeeper: ruok
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 1
  fine: 7
  not_running: 5
  unknown: 96
