---
# Checks about the run itself. docs/architecture.md tells the language; check-file.schema.json tells the form.
checks:
  - id: meta.host.answered
    label: incomplete answers
    asserts: The host answered, and its evidence is complete.
    layer: underlay
    subjects: fleet.hosts
    subject: {kind: host}
    fails_when: answer in ['not_reached', 'failed']
    warns_when: answer == 'partial'
    message:
      fail: "{host} returned no data: {answer_reason}"
      warn:
        - "{host} returned partial data; missing: {missing}"
        - "{host} returned partial data"
    remedy:
      fail: Check on the console whether {host} is up, then fix SSH access for the inventory's account. Nothing was checked on {host}.
      warn: See the record for why these commands failed on {host}. Checks that depend on them were not run.
    unknown_reason: the run did not record how the host answered
    proof: {run: uptime}

  - id: meta.evidence.age
    label: stale evidence
    asserts: The host was queried at about the same time as the others.
    layer: underlay
    subjects: fleet.evidence_times
    subject: {kind: host}
    none_reason: the record has no hosts
    warns_when: abs(after_others_s) > limit('report_evidence_apart_s')
    message:
      - when: after_others_s > 0
        text: "{host} was queried {after_others_s:.0f} s after most others, so comparisons with them may be out of date"
      - "{host} was queried {abs(after_others_s):.0f} s before most others, so comparisons with them may be out of date"
    remedy: Run again with more forks or a shorter midonet_host_deadline. Only merge records that were collected at the same time.
    unknown_reason: the time of the host's answer is unknown

  - id: meta.inventory.agent
    label: hosts without an agent
    asserts: Compute and gateway hosts have a MidoNet agent.
    layer: simulation
    essential: true
    subjects: fleet.expected_agents
    subject: {kind: host, key: group}
    none_reason: the inventory has no compute or gateway hosts
    unknown_when: not found and others > 0
    info_when: not found and others == 0
    message:
      unknown: "{host} has no MidoNet agent, unlike {others} of the other {group} hosts"
      info: "{host} has no MidoNet agent: MidoNet was not checked there"
    remedy:
      unknown: Install the agent on {host}, or remove the host from the {group} group.

  - id: meta.inventory.matches
    label: agents outside the inventory
    asserts: Every live agent in NSDB is in the inventory.
    layer: simulation
    essential: true
    subjects: fleet.registered_hosts
    subject: {kind: agent, name: name, key: id}
    none_reason: NSDB lists no agents
    unknown_when: alive and not in_inventory
    message:
      unknown: NSDB shows a live agent on {name}, which is not in the inventory
    remedy:
      unknown: Add {name} to the inventory and run again.
    unknown_reason: NSDB does not show whether the agent is alive
