---
# Hardware VTEPs, router peering, service insertion, FIP64 and the BGP speaker, and traffic that contradicts the model.

inserted-vm-has-a-disabled-port:
  about: the port of web2, whose paths are not simulated, is down in MidoNet
  guards_against: a feature's line hides a fault of its VM
  base: peering-inserted-service-hangs
  confirmation_rounds: 1
  edits:
    - {hosts: [controller], command: topology.nsdb, nodes: [{kind: Port, id: 8f698958, set: {admin_state_up: false}}]}
  truth: {outcome: faults, first_cause: topology.port.*@gw1, affected_vms: [web2]}

fip64-has-a-line:
  about: the tenant's router has a route for NAT64
  base: peering-healthy
  edits:
    - hosts: [controller]
      command: topology.nsdb
      nodes:
        - {kind: Route, add: {at: [nat64], src_subnet: 0.0.0.0/0, dst_subnet: 20.0.0.0/8, next_hop: FIP64}}
        - {kind: Router, where: {name: r-alpha}, set: {route_ids: [nat64]}}
  playbook: analyse
  truth: {outcome: healthy, causes: [], functions: {fip64: not_tested}, screen_says: ['FIP64 — used by db1, db2, web1 and web2']}

failed-sync-without-answered-connections:
  about: the cluster has failed to write a VTEP's bindings, and no connection to its servers gets a reply
  base: peering-healthy
  edits:
    - {hosts: [compute1, gw1], command: overlay.flow_sample, regex: [['(10\.0\.2\.201 80) completed \d+ failed \d+', '\1 completed 0 failed 3']]}
  truth: {outcome: healthy, causes: [], warnings: [api.auth@controller, overlay.vtep.synced@], says: [hardware VTEP tor1 may be cut off]}

# The route that the speaker has learned is given the wrong port, as an earlier release of this collection did. The model then drops what
# the VMs send to the outside, while their connections are answered.
answered-connections-outrank-the-model:
  about: the model blocks the way out, but new connections got replies long after the last change, and none failed
  guards_against: a wrong model makes the operator restart an agent and change a router
  base: peering-speaker-healthy
  confirmation_rounds: 1
  edits:
    - &wrong_model
      hosts: [controller]
      command: topology.nsdb
      replace: [['"weight":20,', '"weight":20,"next_hop_port_id":"5d33ec86-e36c-414d-8117-92c7d813236a",']]
    - &no_history {hosts: [controller], command: topology.nsdb, regex: [[', "history": \{[^}]*\}', '']]}
    - &old_changes {hosts: [controller], command: topology.nsdb, regex: [['"mtime":17990', '"mtime":17989']]}
  playbook: analyse
  truth: {outcome: incomplete, causes: [], screen_says: [the model and the traffic disagree], screen_never_says: [service midolman restart]}

model-stands-if-a-connection-failed:
  about: the same, but one of those connections got no reply
  base: peering-speaker-healthy
  confirmation_rounds: 1
  edits:
    - *wrong_model
    - *no_history
    - *old_changes
    - {hosts: [compute1], command: overlay.flow_sample, regex: [['(100\.64\.9\.9 80 completed \d+) failed 0', '\1 failed 1']]}
  truth: {outcome: faults, causes: [topology.promises@, agent.flows.topology@compute1]}

model-stands-after-a-recent-change:
  about: the same, but the router was changed so recently that the connections may be older
  base: peering-speaker-healthy
  confirmation_rounds: 1
  edits:
    - *wrong_model
    - *no_history
  truth: {outcome: faults, causes: [topology.promises@, agent.flows.topology@compute1]}

model-stands-against-a-stale-agent:
  about: the same, but the flows match the topology as it was before the router's last change
  base: peering-speaker-healthy
  confirmation_rounds: 1
  edits:
    - *wrong_model
    - *old_changes
  truth: {outcome: faults, causes: [topology.promises@, agent.flows.topology@compute1], says: [has missed a change]}

trace-to-a-server:
  about: db2 reaches the server behind the VTEP, on its own network
  base: peering2-working
  playbook: trace
  vars: {midonet_from: db2, midonet_to: 10.0.2.201, midonet_service: tcp/80}
  truth: {outcome: incomplete, screen_says: [delivers tcp/80 from db2 to 10.0.2.201, VLAN 10 of swp1], screen_never_says: [on None]}

trace-routed-to-a-server:
  about: web1 reaches that server through its router
  base: peering2-working
  playbook: trace
  vars: {midonet_from: web1, midonet_to: 10.0.2.201, midonet_service: tcp/80}
  truth: {outcome: incomplete, screen_says: [delivers tcp/80 from web1 to 10.0.2.201]}

trace-without-flooding-proxy:
  about: web1 has lost the server
  base: peering2-no-flooding-proxy
  playbook: trace
  vars: {midonet_from: web1, midonet_to: 10.0.2.201, midonet_service: tcp/80}
  truth: {outcome: faults, screen_says: [has no flooding proxy]}

trace-routed-reply-is-lost:
  about: the flooding proxy is gw1, and the security group of web1 admits no UDP. Three of three real requests got no reply
  base: peering2-working
  playbook: trace
  vars: {midonet_from: web1, midonet_to: 10.0.2.201, midonet_service: udp/53}
  truth: {outcome: faults, screen_says: [the reply enters at the flooding proxy]}

dead-speaker-beside-the-session-of-another-router:
  about: the speaker is not running, and the session that is down has a peer that the speaker's router does not have
  guards_against: the speaker hides every BGP fault of the cloud
  base: peering2-speaker-did-not-come-back
  edits:
    - {hosts: [controller], command: topology.nsdb, regex: [['"address":"198.51.100.1"', '"address":"198.51.100.9"']]}
  truth: {outcome: faults, causes: [vm.tap.name@gw1, bgp.session@gw1]}
