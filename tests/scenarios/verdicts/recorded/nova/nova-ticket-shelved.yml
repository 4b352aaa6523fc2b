exit_code: 2
functions:
  changes: unknown on 192.0.2.10
  connections: unknown
  dhcp: not_tested
  metadata: unknown on gw1
  outside: unknown on gw1
  tunnels: left_out
gaps: 9
incomplete_hosts:
  gw1: partial
locate:
  deciding:
  - binding
  owner: tenant
  ports:
    bf37c5ec:
      binding: suspect
      groups: works
not_checked:
  192.0.2.10:
    agent: log.level
    api: config.files http log.errors process writable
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
  192.0.2.10 gw1:
    underlay: name.resolves
  fleet:
    zookeeper: quorum separate
  gw1:
    agent: config.zk_hosts metadata.proxy
    bgp: listen process routes.advertised routes.default
    underlay: port.conflict
    zookeeper: clients_present
outcome: incomplete
unconfirmed:
- meta.host.answered@gw1
unexplained:
- agent.log.errors@gw1#tunnel_peer_unknown
vms:
  unknown: 3
warnings:
- meta.host.answered@gw1
