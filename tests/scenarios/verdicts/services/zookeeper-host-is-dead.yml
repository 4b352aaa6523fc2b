causes:
- certainty: inferred
  findings:
  - meta.host.answered@zk2
  only_capacity: true
  symptoms:
    nsdb.zookeeper.connect: api1 compute1 compute2 compute3 compute4 compute5 compute6
      gw1 gw2
    zookeeper.followers: fleet
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_offered
  metadata: not_offered
  outside: not_tested
  tunnels: not_tested
gaps: 1
incomplete_hosts:
  zk2: not_reached
not_checked:
  api1:
    api: log.errors
  zk2:
    meta: evidence.age
    overlay: tunnel.suspect
    underlay: access.apparmor access.selinux addr.mask addr.unique firewall.ports
      identity.unique kernel.conntrack kernel.log kernel.messages kernel.reassembly
      link.admin_up link.aggregation link.arp link.bond link.carrier link.drops link.errors
      link.failover link.filter link.flaps link.oper_up link.queue link.speed link.standalone
      mtu.port name.resolves packets.discarded process.state resource.cpu resource.disk
      resource.iowait resource.load resource.memory resource.usable route.default
      route.rp_filter route.unusual time.fleet time.offset time.sources time.synced
      time.timezone
    vm: tap.mtu
    zookeeper: access config.ensemble config.files config.purge config.timeout connections
      disk latency log.errors mode open_files outstanding process replica.data replica.progress
      ruok
outcome: faults
vms:
  fine: 6
