causes:
- breaks: outside
  certainty: direct evidence
  findings:
  - bgp.process@node2#mbgp0_ns
  symptoms:
    bgp.redundancy: fleet
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: broken on node2
  tunnels: not_tested
gaps: 1
not_checked:
  node2:
    bgp: neigh peer.address prefixes session session.stable
    overlay: datapath.messages flow.drops flow.output_port
    underlay: access.selinux kernel.log kernel.messages
  node3:
    underlay: link.speed
notes: overlay.tunnel.tested
outcome: faults
vms:
  fine: 3
  not_running: 1
