causes:
- breaks: connections dhcp outside tunnels
  certainty: possible
  findings:
  - topology.port.vm_admin@gw1#tap8f698958-e1
  lost_by_ports:
    connections dhcp outside tunnels: 8f698958
  may_follow_from: topology.sync
  quotes: agent.log.errors
exit_code: 2
functions:
  changes: not_tested
  connections: broken on gw1
  dhcp: broken on gw1
  insertion: not_tested
  metadata: not_offered
  outside: broken on gw1
  peering: not_tested
  tunnels: broken on gw1
  vteps: not_tested
not_checked:
  compute1 controller gw1:
    underlay: access.apparmor access.selinux kernel.conntrack kernel.log kernel.messages
      kernel.reassembly link.aggregation link.bond link.failover link.flaps link.speed
      name.resolves packets.discarded resource.cpu resource.disk resource.iowait resource.load
      resource.memory route.rp_filter time.offset time.sources time.synced
  compute1 gw1:
    agent: config.files jvm.memory log.files tools.left version.fleet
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
  fine: 4
  not_tested: 1
warnings:
- api.auth@controller
