exit_code: 2
functions:
  balancers: not_tested
  changes: not_tested
  connections: unknown on compute1
  dhcp: unknown on compute1
  metadata: unknown on compute1
  outside: not_tested
  tunnels: unknown on compute1
gaps: 5
not_checked:
  compute1:
    agent: bindings.port_active metadata.proxy
    overlay: datapath.bound_ports datapath.messages mtu.dhcp tunnel.suspect
    topology: port.bound
    underlay: addr.mask addr.tunnel_ip conflict.ovs_vswitchd kernel.log kernel.messages
      kernel.reassembly link.admin_up link.arp link.carrier link.drops link.errors
      link.filter link.flaps link.oper_up link.queue link.speed link.standalone mtu.consistent
      mtu.headroom mtu.port packets.discarded resource.cpu resource.iowait resource.load
      route.rp_filter route.unusual
    vm: tap.datapath tap.mtu tap.name tap.up
notes: agent.flows.replayed
outcome: incomplete
vms:
  fine: 3
  unknown: 3
