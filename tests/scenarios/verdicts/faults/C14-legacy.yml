causes:
- breaks: changes connections dhcp tunnels
  certainty: direct evidence
  findings:
  - meta.host.answered@compute03
  lost_by_ports:
    changes connections dhcp tunnels: 1969fa10 274bf211 37c216d5 3f32e4e8 654d300e
      98897496
  symptoms:
    overlay.host.alive: compute03
    underlay.neigh.peers: compute06 gw2
    underlay.ping.peer: compute01 compute02 compute04 compute05 compute06 gw1 gw2
exit_code: 2
functions:
  changes: broken on compute03
  connections: broken on compute03
  dhcp: broken on compute03
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute03
gaps: 2
incomplete_hosts:
  compute03: not_reached
not_checked:
  api1 cas2 compute03:
    underlay: time.offset
  cas3 compute03:
    underlay: access.selinux kernel.log kernel.messages
  compute01 compute03:
    overlay: flow.drops flow.output_port
  compute02 compute03:
    vm: guest.state
  compute03:
    agent: bindings.port_active config.files config.zk_hosts flows.topology host_id.unique
      jvm.memory log.errors log.files log.level metadata.nova metadata.proxy metadata.requests
      packets.processed process.midolman process.started process.stopping process.uptime
      process.wdog tools.left version.fleet
    meta: evidence.age inventory.agent
    nsdb: events.expired zookeeper.connect zookeeper.session
    overlay: datapath.base_ports datapath.bound_ports datapath.exists datapath.flows
      datapath.lost datapath.messages datapath.upcalls mtu.dhcp tunnel.dropped tunnel.errors
      tunnel.suspect tunnel.traffic tunnel.udp_port
    topology: port.bound
    underlay: access.apparmor addr.mask addr.tunnel_ip addr.unique conflict.datapath
      conflict.ovs_vswitchd firewall.ports identity.unique ipsec.policy kernel.conntrack
      kernel.ovs_loaded kernel.ovs_matches kernel.reassembly link.admin_up link.aggregation
      link.arp link.bond link.carrier link.drops link.errors link.failover link.filter
      link.flaps link.oper_up link.queue link.standalone mtu.consistent mtu.headroom
      mtu.path mtu.port mtu.route name.resolves packets.discarded ping.duplicates
      ping.peer port.conflict process.state resource.cpu resource.disk resource.iowait
      resource.load resource.memory resource.usable route.default route.peers route.rp_filter
      route.unusual time.fleet time.sources time.synced time.timezone
    vm: tap.datapath tap.mtu tap.name tap.up
    zookeeper: clients_present
  compute03 compute04:
    underlay: link.speed
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 6
  fine: 27
  not_running: 1
