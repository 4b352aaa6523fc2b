---
# The memory of the agent's JVM.
checks:
  - id: agent.jvm.memory
    asserts: The agent has not run out of memory.
    groups: [compute, gateway]
    subjects: facts.agent
    subject: {kind: host}
    # An error from before the agent's last start is over, unless it keeps restarting. One that it has outlived for minutes is a cause
    # only beside a failure.
    fails_when: >-
      any(one.signature == 'out_of_memory' and one.age_s < (min(uptime_s, 300) if running else 3600) for one in log.signatures)
    warns_when: running and any(one.signature == 'out_of_memory' and one.age_s < min(uptime_s, 3600) for one in log.signatures)
    log: agent
    # Java may be killed before it logs the error. A heap dump may also have been taken by hand.
    info_when: >-
      any(one.signature == 'out_of_memory' and one.age_s < (3600 if running else 86400) for one in log.signatures)
      or any(one.kind == 'heap_dump' and one.service == 'agent' and one.age_s < (3600 if running else 86400) for one in facts.files.found)
    message:
      - when: &error_is_logged any(one.signature == 'out_of_memory' for one in log.signatures)
        text: the agent ran out of memory (OutOfMemoryError)
      - the agent left a heap dump (/var/log/midolman/*.hprof), as it does after an OutOfMemoryError
    remedy: >-
      Raise MAX_HEAP_SIZE in /etc/midolman/midolman-env.sh on {host}, then restart the agent, which interrupts VM traffic. A heap dump in
      /var/log/midolman shows what filled the heap.
    report:
      note_clears: true
      label: agents out of memory
      caption: agent out of memory
      breaks: [connections]
      proof:
        run: grep -h OutOfMemoryError /var/log/midolman/midolman.log | tail -n 5
        look_for: the kind of memory that ran out
        output: agent.log
        line: OutOfMemoryError
    causes:
      effect: true
      circumstantial: [*error_is_logged]
    explains:
      - checks: [agent.process.uptime, agent.process.midolman, nsdb.zookeeper.session, nsdb.events.expired,
                 overlay.datapath.lost, agent.packets.processed, agent.flows.topology]
        join: same
        from_warning: true
        because: An agent that runs out of memory stalls and then exits.
      - through: [lost_keepalives]
        because: BGP packets pass through the stalled agent.
