---
# The fields are described in ../../agent-5.6.0/records/truth.yml.

stale-rule-deleted:
  truth: gw1's agent has missed the deletion of group web's rule for tcp/443
  exit: 2
  causes: [agent.flows.topology gw1]
  says: [has missed a change, security group web was changed at 20:20:46 UTC, lets tcp/443 in from 100.64.9.9, 1 suspected]
  never: [Until 2026]
stale-rule-added:
  truth: compute1's agent has missed a new rule of group db for tcp/22
  exit: 2
  causes: [agent.flows.topology compute1]
  says: [it drops tcp 10.0.1.11, first port 22]
stale-rule-added-trace:
  truth: the same, with a trace of that connection
  playbook: trace
  vars: {midonet_from: web1, midonet_to: db1, midonet_service: tcp/22}
  exit: 2
  says: [The agent on compute1 does not handle the traffic, service midolman restart]
  never: [Replayed]
stale-port-moved:
  truth: compute1's agent has missed a change, web3 moved to gw1 at 20:29
  exit: 2
  causes: [agent.flows.topology compute1]
  says: [has missed a change, port web3 was changed at 20:29:19 UTC]
stale-floating-ip-moved:
  truth: gw1's agent has missed a change, 203.0.113.21 moved from web1 to web3
  exit: 2
  causes: [agent.flows.topology gw1]
  says: [has missed a change, floating IP 203.0.113.21 was changed]
stale-route-added:
  truth: compute1's agent has missed a new route of r-acme, to 100.64.9.0/24 through web2
  vars: &no_time_daemon {underlay_time_settle_s: 99999}
  exit: 2
  causes: [agent.flows.topology compute1]
  says: [has missed a change, router r-acme was changed]
watched-hung:
  truth: compute1's packet thread stopped just before the run; its only traffic is one ping in three seconds
  vars: &often_restarted {underlay_time_settle_s: 99999, agent_restarts_fail: 50}
  exit: 2
  causes: [agent.packets.processed compute1]
watched-denied-pings:
  truth: healthy; compute1 sees only pings that a security group denies
  vars: *often_restarted
  exit: 0
contained-healthy:
  truth: healthy; gw1's agent runs in a container, after its fourth restart on request
  vars: *no_time_daemon
  exit: 0
contained-session-down:
  truth: gw1's agent runs in a container, and its peer has shut the BGP session down
  vars: *no_time_daemon
  exit: 2
  causes: [bgp.session gw1]
  says: [midonet.diagnostics.bgp_info]
