---
# The agent's log, and the traces and tools that were left on.
checks:
  - id: agent.log.level
    asserts: MidoNet logs at INFO or above.
    guide: [G28, G30]
    subjects: fleet.log_levels
    subject: {kind: program, name: program}
    none_reason: the run has no agent or API host
    skip_when: not told
    skip_reason: neither mn-conf nor logback.xml sets a level
    warns_when: level in ['DEBUG', 'TRACE', 'ALL']
    message: the {program} on {host} logs at level {level} ({source}), which slows it down and fills the disk
    remedy: >-
      When you have finished debugging, set the level on {host} back to INFO: agent.loggers.root or cluster.loggers.root in mn-conf, or <root> in
      logback.xml.
    report:
      label: debug logging
      proof: {output: agent.settings, line: '{level}'}
    explains:
      - checks: [underlay.resource.disk]
        join: same
        from_warning: true
        because: Debug logging fills the disk.
        when:
          - {cause: status, in: [warn]}
          - {effect: used_for, contains_any: [log]}
      - checks: [overlay.datapath.lost]
        join: same
        from_warning: true
        because: An agent that logs every packet cannot keep up.
        when: [{cause: status, in: [warn]}]

  - id: agent.log.files
    asserts: The agent writes its log.
    guide: [G54]
    groups: [compute, gateway]
    subjects: facts.files.found
    subject: {kind: file, name: path}
    none_reason: there is no agent log
    where: path == '/var/log/midolman/midolman.log'
    # Who logs nothing but warnings may have none.
    skip_when: >-
      not facts.agent.running or facts.agent.uptime_s < limit('agent_log_grace_s')
      or (known(facts.agent.settings.log_level) and facts.agent.settings.log_level in ['WARN', 'ERROR', 'OFF'])
    skip_reason: the agent is not running, has only just started, or logs only warnings
    # It tells of its start.
    warns_when: age_s > facts.agent.uptime_s + limit('agent_log_grace_s')
    message: "the agent is not writing its log: it has run for {facts.agent.uptime_s} s, but {path} last changed {age_s} s ago"
    remedy: Check on {host} whether /var/log is full or read-only, whether the agent's user owns the log, and whether /etc/midolman/logback.xml was changed.
    unknown_reason: the age of the log or the agent's uptime is unknown
    report:
      label: stale agent logs

  - id: agent.trace.left_on
    asserts: No packet trace was left on.
    guide: [G52]
    subjects: fleet.traces
    subject: {kind: trace, name: name, key: key}
    none_reason: there are no packet traces
    warns_when: enabled and age_s > limit('agent_trace_forgotten_s')
    message: trace {name} ({device_kind} {device}) has been enabled for {age_s:.0f} s, and agents log all traffic that matches it
    remedy:
      - when: is_before_5
        text: "If it is no longer needed, delete it: send DELETE /traces/{key} to MidoNet's API."
      - "If it is no longer needed, disable it: `midonet-cli -e tracerequest {key} set enabled false`."
    report:
      label: traces left on
      proof: {module: topology_info, group: api}

  - id: agent.tools.left
    asserts: The opt-in tools of earlier runs are undone, or have a running timer.
    groups: [compute, gateway]
    subjects: facts.files.tools
    subject: {kind: file, name: directory}
    none_reason: no earlier run has left anything
    warns_when: undone_by != 'timer'
    message:
      - when: tool == 'debug'
        text: "an earlier run switched on debug logging on {host} {age_s:duration} ago, and no timer will switch it off ({directory})"
      - when: tool == 'mm_trace'
        text: "an earlier run added a tracer to the agent on {host} {age_s:duration} ago, and no timer will remove it ({directory})"
      - when: tool == 'capture'
        text: "an earlier run left a packet capture on {host} {age_s:duration} ago ({directory})"
      - when: tool == 'probe'
        text: "an earlier run left a probe on {host} {age_s:duration} ago ({directory})"
      - "an earlier run left {directory} on {host}"
    remedy:
      - when: undone_by == 'script'
        text: Run `sh {directory}/undo` on {host}, as root. It undoes the change, ends the tool's processes and removes its files.
      - >-
        {directory} has no undo script. On {host}, look for a tracer with `mm-trace list`, for DEBUG with `mn-conf get -h local agent.loggers.root`,
        and for processes that still run in that directory. Then remove it.
    report:
      label: opt-in tools not undone
      proof: {run: 'ls -ld {name}', output: agent.files, line: midonet-undo}

  - id: agent.log.errors
    asserts: The agent's log is free of recurring warnings and errors.
    guide: [G22]
    subjects: fleet.log_messages
    subject: {kind: program, name: name}
    none_reason: the run has no agent host
    where: service == 'agent'
    fails_when: weight == 'lost'
    sample: {lost: failed_requests, minimum: "limit('agent_metadata_failures_least')"}
    warns_when: weight == 'unexplained'
    unknown_when: weight == 'lasting'
    info_when: weight == 'context' and age_s < limit('agent_log_recent_s')
    keeps: [signature, other_host, exception, remedy, may_be_outage]
    message: ["{account}: {message}; {exception}", "{account}: {message}"]
    remedy:
      - "{remedy}"
      - >-
        Read midolman.log and minions.log in /var/log/midolman on {host} from where the message first appears.
    unknown_reason: the log was not read
    report:
      note_clears: true
      stops_service: true
      label: agent log errors
      breaks:
        connections: {signature: [address_group_missing, object_unreadable, send_refused, zookeeper_reply_too_long]}
        outside: {signature: [nat_ports_exhausted, bgp_routes_not_stored, bgp_too_many_routes, bgpd_died]}
        dhcp: {signature: [dhcp_beside_ipv6, interface_mtu_unknown]}
        metadata: {signature: [metadata_rejected, metadata_failed, metadata_unreachable, metadata_error]}
        changes: {signature: [zookeeper_refuses]}
        vteps: {signature: [vtep_error]}
      merges_healthy: true
      proof:
        run: grep -she WARN... -e ERROR /var/log/midolman/mi*.log | sort | tail
        look_for: the same message, again and again
        output: agent.log
        line: '{message}'
    causes:
      effect: true
      from_log: true
    explains:
      - checks: [agent.flows.topology, connectivity.agent.forwarding]
        join: same
        because: The agent drops each new connection whose state it cannot send to its minion.
        when: [{cause: signature, in: [send_refused]}]
