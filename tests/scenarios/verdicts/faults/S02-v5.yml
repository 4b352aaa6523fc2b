causes:
- breaks: outside
  certainty: direct evidence
  findings:
  - underlay.link.admin_up@node2#eth2
  lost_by_ports:
    outside: 9d59ce12
  symptoms:
    bgp.neigh: node2
    bgp.redundancy: fleet
    bgp.session: node2
    bgp.uplink.plugged: node2
    underlay.link.oper_up: node2
exit_code: 2
functions:
  changes: not_tested
  connections: unknown on node2
  dhcp: not_tested
  metadata: not_offered
  outside: broken on node2
  tunnels: not_tested
gaps: 1
not_checked:
  node2:
    overlay: datapath.messages flow.drops flow.output_port
    underlay: access.selinux kernel.log kernel.messages
  node3:
    underlay: link.speed
notes: overlay.tunnel.tested
outcome: faults
vms:
  affected: 1
  fine: 3
  not_running: 1
