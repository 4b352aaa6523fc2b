causes:
- breaks: connections dhcp tunnels
  certainty: direct evidence
  findings:
  - vm.tap.name@compute06#tap138598c4-69
  lost_by_ports:
    connections dhcp tunnels: 138598c4
- breaks: changes
  certainty: direct evidence
  findings:
  - api.process@api1
  symptoms:
    api.http: api1
    nsdb.zookeeper.session: api1
exit_code: 2
functions:
  changes: broken on api1
  connections: broken on compute06
  dhcp: broken on compute06
  metadata: not_offered
  outside: not_tested
  tunnels: broken on compute06
gaps: 2
not_checked:
  api1:
    api: same_cloud
  api1 cas2:
    underlay: time.offset
  cas3:
    underlay: access.selinux
  cas3 compute03:
    underlay: kernel.log kernel.messages
  compute01:
    overlay: flow.drops flow.output_port
  compute01 compute02 compute03 compute04 compute05 compute06 gw1 gw2:
    underlay: mtu.path ping.duplicates ping.peer
  compute03:
    overlay: datapath.messages
    underlay: access.apparmor
  compute03 compute04:
    underlay: link.speed
  fleet:
    overlay: vtep.connected vtep.flooding_proxy vtep.synced vtep.zone
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 1
  fine: 32
  not_running: 1
