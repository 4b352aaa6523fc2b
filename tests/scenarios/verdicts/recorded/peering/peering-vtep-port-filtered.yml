causes:
- breaks: vteps
  certainty: inferred
  findings:
  - underlay.firewall.ports@compute1#vtep
  lost_by_ports:
    vteps: 8922ca94
exit_code: 2
functions:
  changes: unknown on compute1
  connections: unknown on compute1
  dhcp: unknown on compute1
  metadata: not_offered
  outside: unknown on gw1
  peering: not_tested
  tunnels: seen_working on compute1 gw1
  vteps: broken on compute1
gaps: 2
not_checked:
  compute1 controller gw1:
    underlay: access.apparmor access.selinux kernel.conntrack kernel.log kernel.messages
      kernel.reassembly link.aggregation link.bond link.failover link.flaps link.speed
      name.resolves packets.discarded resource.cpu resource.disk resource.iowait resource.load
      resource.memory route.rp_filter time.offset time.sources time.synced
  compute1 gw1:
    agent: config.files jvm.memory log.errors log.files process.uptime tools.left
      version.fleet
    overlay: datapath.messages
    underlay: kernel.ovs_loaded kernel.ovs_matches
  controller:
    api: config.files
    zookeeper: config.files disk
  fleet:
    overlay: vtep.flooding_proxy
    topology: peering.remote_macs sync
  gw1:
    underlay: link.lro_off
notes: agent.flows.replayed
outcome: faults
vms:
  affected: 1
  fine: 3
warnings:
- api.auth@controller
