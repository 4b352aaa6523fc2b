causes:
- breaks: outside tunnels
  certainty: direct evidence
  findings:
  - underlay.mtu.consistent@compute1#eth3
  lost_by_ports:
    outside tunnels: 225eafb0
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_offered
  outside: broken on compute1
  tunnels: broken on compute1
not_checked:
  api1:
    api: log.errors
  fleet:
    topology: sync
notes: agent.flows.replayed
outcome: faults
vms:
  affected: 1
  fine: 5
warnings:
- overlay.mtu.dhcp@compute1#eth3
