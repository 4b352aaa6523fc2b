causes:
- certainty: direct evidence
  findings:
  - meta.host.answered@compute02
  only_capacity: true
  symptoms:
    overlay.host.alive: compute02
    underlay.neigh.peers: compute05 gw1
    underlay.ping.peer: compute01 compute03 compute05 gw1 gw2
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: seen_working on compute01 compute03 compute05 gw1 gw2
gaps: 1
incomplete_hosts:
  compute02: not_reached
  compute04: not_reached
not_checked:
  compute02:
    agent: config.files config.zk_hosts flows.topology host_id.unique jvm.memory log.errors
      log.files log.level metadata.nova metadata.proxy metadata.requests packets.processed
      process.midolman process.started process.stopping process.uptime process.wdog
      tools.left version.fleet
    meta: evidence.age inventory.agent
    nsdb: events.expired zookeeper.connect zookeeper.session
    overlay: datapath.base_ports datapath.exists datapath.flows datapath.lost datapath.messages
      datapath.upcalls flow.drops flow.output_port mtu.dhcp tunnel.dropped tunnel.errors
      tunnel.suspect tunnel.traffic tunnel.udp_port
    topology: port.bound
    underlay: access.apparmor access.selinux addr.mask addr.tunnel_ip addr.unique
      conflict.datapath firewall.ports identity.unique ipsec.policy kernel.conntrack
      kernel.log kernel.messages kernel.ovs_loaded kernel.ovs_matches kernel.reassembly
      link.admin_up link.aggregation link.arp link.bond link.carrier link.drops link.errors
      link.failover link.filter link.flaps link.oper_up link.queue link.speed link.standalone
      mtu.consistent mtu.headroom mtu.path mtu.port mtu.route name.resolves packets.discarded
      ping.duplicates ping.peer port.conflict process.state resource.cpu resource.disk
      resource.iowait resource.load resource.memory resource.usable route.default
      route.peers route.rp_filter route.unusual time.fleet time.offset time.sources
      time.synced time.timezone
    vm: tap.mtu
    zookeeper: clients_present
notes: overlay.tunnel.tested
out_of_service: compute04
outcome: faults
vms:
  fine: 18
