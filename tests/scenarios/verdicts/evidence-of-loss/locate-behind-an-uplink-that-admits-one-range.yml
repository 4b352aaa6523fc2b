exit_code: 2
functions:
  changes: not_tested
  connections: seen_working on compute1 gw1
  dhcp: not_tested
  metadata: not_offered
  outside: not_tested
  tunnels: seen_working on compute1 gw1
locate:
  deciding:
  - egress
  owner: operator
  ports:
    7c3c4f8a:
      address: unconfirmed
      agent: works
      binding: works
      dhcp: works
      egress: broken
      gateway: works
      groups: works
      guest: skipped
      metadata: skipped
      tap: works
      tunnels: works
not_checked:
  fleet:
    topology: sync
notes: agent.flows.replayed overlay.flow.drops
outcome: faults
vms:
  fine: 4
warnings:
- api.auth@controller
