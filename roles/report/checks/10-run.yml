---
# Checks about the run itself. docs/reference/check-keys.md explains the keys.
report:
  impact: server
checks:
  - id: meta.host.answered
    asserts: The host responded, and its evidence is complete.
    subjects: fleet.hosts
    subject: {kind: host}
    fails_when: answer in ['not_reached', 'failed']
    warns_when: answer == 'partial'
    keeps: [problem]
    message:
      fail: "{host} returned no data: {answer_reason}"
      warn:
        - when: problem == 'slow'
          text: "{host} was too slow for midonet_host_deadline; missing: {missing}"
        - when: len(missing) > 0
          text: "some commands did not finish on {host}; missing: {missing}"
        - "some of the output of {host} is missing"
    remedy:
      fail:
        - when: problem != 'silent'
          text: "Nothing was checked on {host}: {fix}."
        - Check on the console whether {host} is up, then fix SSH access for the inventory's account. Nothing was checked on {host}.
      warn:
        - when: problem == 'slow'
          text: "{host} is slow: {fix}."
        - See the record for why these commands failed on {host}. Checks that depend on them were not run.
    unknown_reason: the run did not record the host's collection state
    report:
      label: incomplete collections
      caption: no response
      stops_service: true
      proof: {run: uptime}
    causes:
      conclusive: true
      ruled_out_by: [overlay.host.alive]
      # A host that does not respond may be unreachable only from the controller.
      needs_confirmation:
        witnesses:
          underlay.ping.peer: {status: [fail]}
          underlay.neigh.peers: {status: [fail]}
          nsdb.zookeeper.connect: {result: [timeout, unreachable]}
          nsdb.cassandra.connect: {result: [timeout, unreachable]}
        at_least: 2
        confirmed_by: overlay.host.alive
        title: "{host} is down: it does not respond, and {witnesses} cannot reach it"
    explains:
      - checks: [overlay.tunnel.delivery]
        join: pair
        because: The far end is down.
      - checks: [underlay.ping.peer]
        join: pair
        always: true
        because: The far end is down.
      # The peers' neighbour entries go to FAILED.
      - checks: [underlay.neigh.peers]
        join: pair
        because: The far end is down and does not answer ARP.
      - checks: [nsdb.zookeeper.connect]
        join: pair
        because: The server's host is down.
        when: [{effect: result, in: [timeout, unreachable]}]
      - checks: [nsdb.cassandra.connect]
        join: pair
        because: The server's host is down.
        when: [{effect: result, in: [timeout, unreachable]}]
      - checks: [overlay.host.alive]
        join: pair
        because: A host that is down has no NSDB session.
      - checks: [zookeeper.quorum, zookeeper.followers, bgp.redundancy]
        join: server
        because: The group loses a member when its host goes down.
      - checks: [cassandra.ring]
        join: all
        because: The other nodes see this one as down.
        when: [{member: cassandra.process, where: cause.host}]

  - id: meta.evidence.age
    asserts: The host was queried at about the same time as the others.
    subjects: fleet.evidence_times
    subject: {kind: host}
    none_reason: the record has no hosts
    warns_when: abs(after_others_s) > limit('report_evidence_apart_s')
    message:
      - when: after_others_s > 0
        text: "{host} was queried {after_others_s:.0f} s after most others, so comparisons with them may be out of date"
      - "{host} was queried {abs(after_others_s):.0f} s before most others, so comparisons with them may be out of date"
    remedy: Run again with more forks or a shorter midonet_host_deadline. Only merge records that were collected at the same time.
    unknown_reason: the host's collection time is unknown
    report:
      label: stale evidence

  - id: meta.inventory.agent
    asserts: Compute and gateway hosts have a MidoNet agent.
    layer: simulation    # it is about MidoNet's services, unlike the rest of this role
    subjects: fleet.expected_agents
    subject: {kind: host, key: group}
    none_reason: the run has no compute or gateway hosts
    fails_when: stranded_taps > 0
    unknown_when: not found and others > 0
    info_when: not found and others == 0
    message:
      fail: "no MidoNet agent is installed on {host}, although its VMs have MidoNet ports"
      unknown: "{host} has no MidoNet agent, unlike {others} of the other {group} hosts"
      info: "{host} has no MidoNet agent: MidoNet was not checked there"
    remedy:
      fail: Install midolman on {host}, in the version that the other hosts have, then start it.
      unknown: Install the agent on {host}, or remove the host from the {group} group.
    report:
      note_clears: true
      label: hosts without an agent
      caption: no agent
      needed_for: [tunnels, connections]
      impact: host
      proof: {run: dpkg -l midolman || rpm -q midolman, output: agent.packages}
    explains:
      - checks: [overlay.tunnel.delivery, overlay.tunnel.destination, agent.bindings.port_active]
        join: pair
        because: Without an agent, no port of the host works.

  - id: meta.inventory.matches
    asserts: Every live agent in NSDB is in the inventory.
    layer: simulation    # it is about MidoNet's services, unlike the rest of this role
    subjects: fleet.registered_hosts
    subject: {kind: agent, name: name, key: id}
    none_reason: NSDB lists no agents
    unknown_when: alive and not in_inventory
    fails_when: not alive and not in_inventory and len(vm_ports) > 0
    warns_when: not alive and not in_inventory and bindings > 0
    message:
      fail: the agent on {name} is dead, and VMs are still bound to it; the inventory lacks this host
      warn: ports are still bound to {name}, which is dead and not in the inventory
      unknown: NSDB shows a live agent on {name}, which is not in the inventory
    remedy:
      fail: Add {name} to the inventory and run again to see why. If it was scrapped, evacuate or delete its VMs.
      warn: If {name} was scrapped, evacuate or delete its VMs. Otherwise add it to the inventory.
      unknown: Add {name} to the inventory and run again.
    unknown_reason: NSDB does not show whether the agent is alive
    report:
      label: agents outside the inventory
      caption: agent outside the inventory
      proof: {module: 'topology_info -a id={key}', group: api}
      impact: host
      breaks: [tunnels, connections, outside, dhcp, metadata]
      needed_for: [tunnels, connections]
