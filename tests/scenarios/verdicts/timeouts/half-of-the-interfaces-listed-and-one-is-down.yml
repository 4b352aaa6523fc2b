causes:
- breaks: outside
  certainty: direct evidence
  findings:
  - underlay.link.admin_up@gw1#eth1
  lost_by_ports:
    outside: 13b4ab58 458a3563 489150ca 9a56d4f9 c9d32325 fa8ea9d7
exit_code: 2
functions:
  balancers: not_tested
  changes: not_tested
  connections: unknown on gw1
  dhcp: unknown on gw1
  metadata: unknown on gw1
  outside: broken on gw1
  tunnels: unknown on gw1
gaps: 3
not_checked:
  gw1:
    agent: bindings.port_active bindings.unique metadata.proxy
    overlay: datapath.bound_ports
    underlay: conflict.ovs_vswitchd link.arp link.lro_off link.queue link.standalone
      port.conflict
    vm: tap.datapath tap.name tap.up
notes: agent.flows.replayed
outcome: faults
vms:
  affected: 6
