causes:
- breaks: outside tunnels
  certainty: inferred
  findings:
  - underlay.mtu.path@compute1>gw1#192.0.2.21
  - underlay.mtu.path@gw1>compute1#192.0.2.11
  grouped_by: path
  lost_by_ports:
    outside tunnels: 5cf6d7d1 5fe0ed7d 84d2ad38
    tunnels: 119af63a 24c149b9 4e7b5493 a2ab7fc6
exit_code: 2
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_tested
  outside: broken on compute1
  tunnels: broken on compute1 gw1
outcome: faults
vms:
  affected: 7
warnings:
- agent.metadata.requests@compute1#metadata_rejected
- agent.metadata.requests@gw1#metadata_rejected
