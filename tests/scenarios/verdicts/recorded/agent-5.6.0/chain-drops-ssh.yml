exit_code: 2
functions:
  changes: unknown on nsdb1
  connections: unknown
  dhcp: not_tested
  metadata: not_offered
  outside: left_out
  tunnels: seen_working on compute1 compute2
gaps: 4
incomplete_hosts:
  compute1: partial
  compute2: partial
not_checked:
  compute1 compute2:
    agent: config.zk_hosts
    zookeeper: clients_present
  compute1 compute2 nsdb1:
    underlay: name.resolves
  fleet:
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
outcome: faults
trace:
  hops:
  - there compute1 seen
  - there compute1 seen
  - there compute1 seen
  - there compute1 seen
  - there compute1 not seen
  hosts: compute1
  kind: dropped
  outcome: broken
  simulated: unknown
unconfirmed:
- meta.host.answered@compute1
- meta.host.answered@compute2
vms:
  fine: 4
warnings:
- api.auth@nsdb1
- meta.host.answered@compute1
- meta.host.answered@compute2
