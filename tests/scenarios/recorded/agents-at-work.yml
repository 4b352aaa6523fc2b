---
# The real records in tests/recorded/agents-at-work, as they were made.

stale-rule-deleted:
  about: gw1's agent has missed the deletion of group web's rule for tcp/443
  base: stale-rule-deleted
  playbook: analyse
  truth:
    outcome: faults
    causes: [agent.flows.topology@gw1]
    screen_says: [has missed a change, 'security group web was changed at 20:20:46 UTC', lets tcp/443 in from 100.64.9.9, 1 suspected]
    screen_never_says: [Until 2026]

stale-rule-added:
  about: compute1's agent has missed a new rule of group db for tcp/22
  base: stale-rule-added
  playbook: analyse
  truth: {outcome: faults, causes: [agent.flows.topology@compute1], screen_says: [it drops tcp 10.0.1.11, an ingress rule for tcp/22]}

stale-rule-added-trace:
  about: the same, with a trace of that connection
  base: stale-rule-added-trace
  playbook: trace
  vars: {midonet_from: web1, midonet_to: db1, midonet_service: tcp/22}
  truth:
    outcome: faults
    screen_says: [The agent on compute1 does not handle the traffic, service midolman restart]
    screen_never_says: [Replayed]

stale-port-moved:
  about: compute1's agent has missed a change, web3 moved to gw1 at 20:29
  base: stale-port-moved
  playbook: analyse
  truth:
    outcome: faults
    causes: [agent.flows.topology@compute1]
    screen_says: [has missed a change, 'port web3 was changed at 20:29:19 UTC']

stale-floating-ip-moved:
  about: gw1's agent has missed a change, 203.0.113.21 moved from web1 to web3
  base: stale-floating-ip-moved
  playbook: analyse
  truth: {outcome: faults, causes: [agent.flows.topology@gw1], screen_says: [has missed a change, floating IP 203.0.113.21 was changed]}

stale-route-added:
  about: compute1's agent has missed a new route of r-acme, to 100.64.9.0/24 through web2
  base: stale-route-added
  playbook: analyse
  vars: {underlay_time_settle_s: 99999}
  truth: {outcome: faults, causes: [agent.flows.topology@compute1], screen_says: [has missed a change, router r-acme was changed]}

watched-hung:
  about: compute1's packet thread stopped just before the run; its only traffic is one ping in three seconds
  base: watched-hung
  playbook: analyse
  vars: {underlay_time_settle_s: 99999, agent_restarts_fail: 50}
  truth: {outcome: faults, causes: [agent.packets.processed@compute1]}

watched-denied-pings:
  about: healthy; compute1 sees only pings that a security group denies
  base: watched-denied-pings
  playbook: analyse
  vars: {underlay_time_settle_s: 99999, agent_restarts_fail: 50}
  truth: {outcome: healthy, causes: []}

contained-healthy:
  about: healthy; gw1's agent runs in a container, after its fourth restart on request
  base: contained-healthy
  playbook: analyse
  vars: {underlay_time_settle_s: 99999}
  truth: {outcome: healthy, causes: []}

contained-session-down:
  about: gw1's agent runs in a container, and its peer has shut the BGP session down
  base: contained-session-down
  playbook: analyse
  vars: {underlay_time_settle_s: 99999}
  truth: {outcome: faults, causes: [bgp.session@gw1], screen_says: [midonet.diagnostics.bgp_info]}
