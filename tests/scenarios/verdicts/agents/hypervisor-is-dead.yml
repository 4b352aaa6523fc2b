causes:
- breaks: changes connections tunnels
  certainty: direct evidence
  findings:
  - meta.host.answered@compute5
  lost_by_ports:
    changes connections tunnels: '25637613'
  symptoms:
    overlay.host.alive: compute5
    underlay.ping.peer: compute1 compute2 compute3 compute4 compute6 gw1 gw2
exit_code: 2
functions:
  changes: broken on compute5
  connections: broken on compute5
  dhcp: not_offered
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute5
gaps: 1
incomplete_hosts:
  compute5: not_reached
not_checked:
  api1:
    api: log.errors
  compute5:
    agent: bindings.port_active config.files config.zk_hosts flows.topology host_id.unique
      jvm.memory log.errors log.files log.level metadata.nova metadata.proxy metadata.requests
      packets.processed process.midolman process.started process.stopping process.uptime
      process.wdog tools.left version.fleet
    meta: evidence.age inventory.agent
    nsdb: events.expired zookeeper.connect zookeeper.session
    overlay: datapath.base_ports datapath.bound_ports datapath.exists datapath.flows
      datapath.lost datapath.messages datapath.upcalls flow.drops flow.output_port
      mtu.dhcp tunnel.dropped tunnel.errors tunnel.suspect tunnel.traffic tunnel.udp_port
    topology: port.bound
    underlay: access.apparmor access.selinux addr.mask addr.tunnel_ip addr.unique
      conflict.datapath conflict.ovs_vswitchd firewall.ports identity.unique ipsec.policy
      kernel.conntrack kernel.log kernel.messages kernel.ovs_loaded kernel.ovs_matches
      kernel.reassembly link.admin_up link.aggregation link.arp link.bond link.carrier
      link.drops link.errors link.failover link.filter link.flaps link.oper_up link.queue
      link.speed link.standalone mtu.consistent mtu.headroom mtu.path mtu.port mtu.route
      name.resolves packets.discarded ping.duplicates ping.peer port.conflict process.state
      resource.cpu resource.disk resource.iowait resource.load resource.memory resource.usable
      route.default route.peers route.rp_filter route.unusual time.fleet time.offset
      time.sources time.synced time.timezone
    vm: tap.datapath tap.mtu tap.name tap.up
    zookeeper: clients_present
  zk2:
    zookeeper: latency
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 1
  fine: 5
