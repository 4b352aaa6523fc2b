exit_code: 2
functions:
  changes: unknown on 192.0.2.10
  connections: unknown
  dhcp: unknown
  metadata: not_tested
  outside: unknown
  tunnels: not_tested on compute1 gw1
gaps: 7
locate:
  deciding:
  - ingress
  - tunnels
  owner: tenant
  ports:
    40eb72b8:
      address: works
      agent: works
      binding: works
      dhcp: works
      egress: works
      gateway: works
      groups: works
      guest: works
      ingress: limited
      metadata: works
      replies: works
      tap: works
      tunnels: works
not_checked:
  192.0.2.10:
    agent: log.level
    api: config.files http log.errors process same_cloud writable
    meta: evidence.age
    nsdb: events.expired zookeeper.connect zookeeper.session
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
  192.0.2.10 compute1 gw1:
    underlay: name.resolves
  compute1 gw1:
    agent: bindings.unique config.zk_hosts
    zookeeper: clients_present
  fleet:
    topology: containers coverage dead_ends disabled load_balancers nodes promises
      sg.chains sg.leftovers test.left translation vpns
    zookeeper: quorum separate sessions
outcome: incomplete
vms:
  unknown: 8
