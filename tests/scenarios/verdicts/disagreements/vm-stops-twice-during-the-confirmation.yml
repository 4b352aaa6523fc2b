exit_code: 0
functions:
  changes: not_tested
  connections: not_tested
  dhcp: not_tested
  metadata: not_tested
  outside: not_tested
  tunnels: seen_working on compute1 gw1
not_checked:
  192.0.2.10:
    api: same_cloud
notes: agent.bindings.port_active
outcome: healthy
provisional:
- agent.bindings.port_active@compute1#tapea60cddb-3f
- topology.translation@
vms:
  fine: 4
