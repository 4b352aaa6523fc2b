causes:
- breaks: changes connections dhcp outside tunnels
  certainty: direct evidence
  findings:
  - zookeeper.process@node1
  - zookeeper.process@node3
  grouped_by: set
  quotes: agent.log.errors zookeeper.log.errors
  symptoms:
    agent.process.midolman: node2
    agent.process.started: node3
    agent.process.uptime: node3
    api.http: node1
    bgp.process: node2
    bgp.redundancy: fleet
    nsdb.zookeeper.connect: node1 node2 node3
    nsdb.zookeeper.session: node1 node2 node3
    zookeeper.log.errors: node2
    zookeeper.mode: node1 node2 node3
    zookeeper.quorum: fleet
    zookeeper.ruok: node1 node3
exit_code: 2
functions:
  changes: broken on node1 node2 node3
  connections: broken on node2 node3
  dhcp: broken on node2 node3
  metadata: not_offered
  outside: broken on node2
  tunnels: broken on node2 node3
gaps: 10
not_checked:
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
  node2:
    bgp: namespace neigh peer.address prefixes session session.stable uplink.plugged
    overlay: datapath.messages flow.drops flow.output_port
    underlay: access.selinux kernel.log kernel.messages
  node2 node3:
    agent: log.level
    overlay: datapath.flows host.alive zone.address zone.member zone.shared
    underlay: addr.tunnel_ip mtu.consistent mtu.headroom route.uplinks
  node3:
    overlay: mtu.dhcp
    underlay: link.speed
outcome: faults
