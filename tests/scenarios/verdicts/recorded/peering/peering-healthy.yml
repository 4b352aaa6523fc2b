exit_code: 0
functions:
  changes: not_tested
  connections: seen_working on compute1 gw1
  dhcp: not_tested
  metadata: not_offered
  outside: seen_working on gw1
  peering: not_tested
  tunnels: seen_working on compute1 gw1
  vteps: not_tested
not_checked:
  fleet:
    overlay: vtep.flooding_proxy
    topology: peering.remote_macs sync
notes: agent.flows.replayed
outcome: healthy
vms:
  fine: 4
warnings:
- api.auth@controller
