causes:
- breaks: changes connections dhcp outside tunnels
  certainty: direct evidence
  findings:
  - zookeeper.process@zk1
  - zookeeper.process@zk3
  grouped_by: set
  quotes: agent.log.errors zookeeper.log.errors
  symptoms:
    agent.process.midolman: compute04
    agent.process.started: compute01 compute02 compute03 compute05 compute06 gw1 gw2
    agent.process.uptime: compute01 compute02 compute03 compute05 compute06 gw1 gw2
    api.http: api1
    bgp.process: gw1 gw2
    bgp.redundancy: fleet
    nsdb.zookeeper.connect: api1 compute01 compute02 compute03 compute04 compute05
      compute06 gw1 gw2
    nsdb.zookeeper.session: api1 compute01 compute02 compute03 compute04 compute05
      compute06 gw1 gw2
    zookeeper.log.errors: zk2
    zookeeper.mode: zk1 zk2 zk3
    zookeeper.quorum: fleet
    zookeeper.ruok: zk1 zk3
- breaks: tunnels
  certainty: direct evidence
  findings:
  - underlay.mtu.consistent@compute03#eth1
  quotes: agent.log.errors
exit_code: 2
functions:
  changes: broken on api1 compute01 compute02 compute03 compute04 compute05 compute06
    gw1 gw2 zk1 zk2 zk3
  connections: broken on compute01 compute02 compute03 compute04 compute05 compute06
    gw1 gw2
  dhcp: broken on compute01 compute02 compute03 compute04 compute05 compute06 gw1
    gw2
  metadata: not_offered
  outside: broken on gw1 gw2
  tunnels: broken on compute01 compute02 compute03 compute04 compute05 compute06 gw1
    gw2
gaps: 13
not_checked:
  api1:
    api: same_cloud
  api1 cas2:
    underlay: time.offset
  cas3:
    underlay: access.selinux
  cas3 compute03:
    underlay: kernel.log kernel.messages
  compute01:
    overlay: flow.drops flow.output_port
  compute01 compute02 compute03 compute04 compute05 compute06:
    overlay: mtu.dhcp
  compute01 compute02 compute03 compute04 compute05 compute06 gw1 gw2:
    agent: log.level
    overlay: datapath.flows host.alive zone.address zone.member zone.shared
    underlay: addr.tunnel_ip mtu.headroom route.uplinks
  compute01 compute02 compute04 compute05 compute06 gw1 gw2:
    underlay: mtu.consistent
  compute03:
    overlay: datapath.messages
    underlay: access.apparmor
  compute03 compute04:
    underlay: link.speed
  compute06:
    underlay: firewall.ports
  fleet:
    agent: bindings.agree bindings.flaps bindings.port_active bindings.unique trace.left_on
    bgp: uplink.forwarding uplink.proxy_arp uplink.replies
    overlay: datapath.bound_ports datapath.plugging tunnel.tested vtep.connected vtep.flooding_proxy
      vtep.synced vtep.zone zone.exists
    topology: containers coverage dead_ends disabled load_balancers nodes peering.remote_macs
      peering.route pools port.admin port.bound port.vm_admin promises router.bgp
      router.routes router.state sg.chains sg.leftovers translation vpns
    underlay: conflict.ovs_vswitchd
    vm: guest.state guest.unique port.leftover tap.datapath tap.name tap.up
    zookeeper: separate
  gw1 gw2:
    bgp: namespace neigh peer.address prefixes session session.stable uplink.plugged
outcome: faults
