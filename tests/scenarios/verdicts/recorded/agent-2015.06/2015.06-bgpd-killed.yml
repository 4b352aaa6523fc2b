causes:
- breaks: outside
  certainty: direct evidence
  findings:
  - bgp.process@gw1#mbgp1_ns
  lost_by_ports:
    outside: 35e08a34 9fbc344f a02cac13 cfe13a5b
  symptoms:
    bgp.redundancy: fleet
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: broken on gw1
  tunnels: seen_working on compute1 gw1
gaps: 1
not_checked:
  fleet:
    topology: load_balancers
  gw1:
    bgp: neigh peer.address prefixes session session.stable
  nsdb1:
    underlay: kernel.log kernel.messages
outcome: faults
vms:
  affected: 4
warnings:
- api.auth@nsdb1
