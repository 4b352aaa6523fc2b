exit_code: 2
functions:
  changes: unknown on controller
  connections: unknown
  dhcp: not_offered
  metadata: not_offered
  outside: left_out
  tunnels: left_out
gaps: 5
not_checked:
  compute1:
    agent: config.zk_hosts
    zookeeper: clients_present
  compute1 controller:
    underlay: name.resolves
  controller:
    agent: log.level
    api: config.files http log.errors process writable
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
  fleet:
    zookeeper: quorum separate
outcome: faults
trace:
  decided_by: 07713b1d-4842-4303-bf2a-63c126092498
  hops:
  - there compute1 seen
  - there compute1 seen
  hosts: compute1
  kind: blocked
  outcome: broken
  simulated: blocked
vms:
  fine: 2
