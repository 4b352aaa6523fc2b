exit_code: 2
functions:
  changes: unknown on db1
  connections: unknown
  dhcp: not_tested
  metadata: not_tested
  outside: not_tested
  tunnels: seen_working on hv1 hv2
gaps: 4
not_checked:
  db1:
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
  db1 hv1 hv2:
    underlay: name.resolves
  fleet:
    topology: sync
    zookeeper: quorum separate
  hv1:
    agent: log.errors metadata.requests
  hv1 hv2:
    agent: config.zk_hosts
    zookeeper: clients_present
outcome: faults
trace:
  hops:
  - there hv1 seen
  - there hv1 seen
  - there hv1 seen
  - there hv1 seen
  - there hv1 not seen
  hosts: hv1
  kind: dropped
  outcome: broken
  simulated: unknown
vms:
  fine: 5
warnings:
- api.auth@db1
