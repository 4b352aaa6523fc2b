causes:
- breaks: connections dhcp outside tunnels
  certainty: inferred
  findings:
  - overlay.datapath.bound_ports@compute2#tap3f10dbe8-4c
  lost_by_ports:
    connections dhcp outside tunnels: 3f10dbe8
  symptoms:
    agent.bindings.port_active: compute2
    vm.tap.datapath: compute2
exit_code: 2
functions:
  changes: unknown on nsdb1
  connections: broken on compute2
  dhcp: broken on compute2
  metadata: not_offered
  outside: broken on compute2
  tunnels: broken on compute2
gaps: 4
locate:
  deciding:
  - address
  - egress
  - tunnels
  ports:
    b72f1bcd:
      address: unconfirmed
      agent: works
      binding: works
      dhcp: works
      egress: unconfirmed
      gateway: works
      guest: skipped
      ingress: skipped
      metadata: skipped
      tap: works
      tunnels: skipped
not_checked:
  compute2:
    agent: config.zk_hosts
    overlay: datapath.flows
    zookeeper: clients_present
  compute2 nsdb1:
    underlay: name.resolves
  fleet:
    topology: containers load_balancers vpns
    zookeeper: quorum separate
  nsdb1:
    agent: log.level
    api: config.files log.errors process
    meta: evidence.age
    nsdb: events.expired zookeeper.session
    overlay: tunnel.suspect
    underlay: access.apparmor access.selinux addr.mask addr.unique firewall.ports
      identity.unique kernel.conntrack kernel.log kernel.messages kernel.reassembly
      link.admin_up link.aggregation link.arp link.bond link.carrier link.drops link.errors
      link.failover link.filter link.flaps link.oper_up link.queue link.speed link.standalone
      mtu.port packets.discarded process.state resource.cpu resource.disk resource.iowait
      resource.load resource.memory route.default route.rp_filter route.unusual time.offset
      time.sources time.synced time.timezone
    vm: tap.mtu
    zookeeper: access config.ensemble config.files config.purge config.timeout connections
      disk latency log.errors mode open_files outstanding process replica.data replica.progress
      ruok
outcome: incomplete
vms:
  affected: 1
  fine: 1
warnings:
- api.auth@nsdb1
