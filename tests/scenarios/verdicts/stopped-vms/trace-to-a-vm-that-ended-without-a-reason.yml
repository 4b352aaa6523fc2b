exit_code: 2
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
outcome: faults
trace:
  decided_by: ea60cddb-3f65-48ee-88a0-77fe7e407cdc
  hops:
  - there compute1 not seen
  hosts: compute1
  kind: guest_idle
  outcome: broken
  simulated: blocked
vms:
  fine: 3
  not_running: 1
warnings:
- vm.guest.state@compute1#tapea60cddb-3f
