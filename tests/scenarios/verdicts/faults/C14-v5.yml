causes:
- breaks: changes connections dhcp tunnels
  certainty: direct evidence
  findings:
  - meta.host.answered@compute02
  lost_by_ports:
    changes connections dhcp tunnels: 17081496 58433096 843a6375 cfdf0e9a
  symptoms:
    overlay.host.alive: compute02
    underlay.neigh.peers: compute05 gw1
    underlay.ping.peer: compute01 compute03 compute04 compute05 compute06 gw1 gw2
exit_code: 2
functions:
  changes: broken on compute02
  connections: broken on compute02
  dhcp: broken on compute02
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute02
gaps: 1
incomplete_hosts:
  compute02: not_reached
not_checked:
  api1 cas2 compute02:
    underlay: time.offset
  cas3 compute02:
    underlay: access.selinux
  cas3 compute02 compute03:
    underlay: kernel.log kernel.messages
  compute01 compute02:
    overlay: flow.drops flow.output_port
  compute02:
    agent: bindings.port_active config.files config.zk_hosts flows.topology host_id.unique
      jvm.memory log.errors log.files log.level metadata.nova metadata.proxy metadata.requests
      packets.processed process.midolman process.started process.stopping process.uptime
      process.wdog tools.left version.fleet
    meta: evidence.age inventory.agent
    nsdb: events.expired zookeeper.connect zookeeper.session
    overlay: datapath.base_ports datapath.bound_ports datapath.exists datapath.flows
      datapath.lost datapath.upcalls mtu.dhcp tunnel.dropped tunnel.errors tunnel.suspect
      tunnel.traffic tunnel.udp_port
    topology: port.bound
    underlay: addr.mask addr.tunnel_ip addr.unique conflict.datapath conflict.ovs_vswitchd
      firewall.ports identity.unique ipsec.policy kernel.conntrack kernel.ovs_loaded
      kernel.ovs_matches kernel.reassembly link.admin_up link.aggregation link.arp
      link.bond link.carrier link.drops link.errors link.failover link.filter link.flaps
      link.oper_up link.queue link.standalone mtu.consistent mtu.headroom mtu.path
      mtu.port mtu.route name.resolves packets.discarded ping.duplicates ping.peer
      port.conflict process.state resource.cpu resource.disk resource.iowait resource.load
      resource.memory resource.usable route.default route.peers route.rp_filter route.unusual
      time.fleet time.sources time.synced time.timezone
    vm: guest.state tap.datapath tap.mtu tap.name tap.up
    zookeeper: clients_present
  compute02 compute03:
    overlay: datapath.messages
    underlay: access.apparmor
  compute02 compute03 compute04:
    underlay: link.speed
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 4
  fine: 33
