---
# The MidoNet agent of compute and gateway hosts.
report:
  proof: {module: midonet_facts -a gather_subset=agent}
checks:
  - id: agent.process.midolman
    asserts: Exactly one agent is running.
    guide: [G55]
    groups: [compute, gateway]
    subjects: facts.agent
    subject: {kind: host}
    # agent.process.uptime checks that; which of the two a run finds is chance.
    skip_when: >-
      not running and known(watchdog) and watchdog and known(restarts_last_hour) and restarts_last_hour >= limit('agent_restarts_fail')
    skip_reason: the agent keeps restarting and was caught between restarts
    # Two overlap for seconds in a fast restart.
    fails_when: not running or (count > 1 and uptime_s > limit('agent_overlap_s'))
    log: agent
    warns_when: count > 1
    keeps: [ended_by, session_lost]
    message:
      fail:
        - when: running
          text: "{count} agents are running on {host}, and compete for its datapath"
        - when: ended_by == 'signal'
          text: "the agent (Midolman) is not running on {host}: it was killed by signal {last_exit_code - 128} {ended_age_s:duration} ago"
        # The watchdog may also call an agent unresponsive that somebody else has just killed.
        - when: ended_by == 'watchdog'
          text: "the agent (Midolman) is not running on {host}: it was killed {ended_age_s:duration} ago, from outside or by its watchdog after a hang"
        - when: ended_by == 'request'
          text: "the agent (Midolman) is not running on {host}: it was stopped {ended_age_s:duration} ago"
        - when: session_lost
          text: the agent (Midolman) is not running on {host} after losing its ZooKeeper session
        - when: known(minions_errors)
          text: "the agent (Midolman) is not running on {host}: it gave up because its second process kept exiting (see minions.log)"
        - the agent (Midolman) is not running on {host}
      warn: "{count} agents are running on {host}"
    remedy:
      fail:
        - when: running
          text: Stop the agent on {host} that its service did not start. Then restart the service, which interrupts VM traffic.
        - when: ended_by == 'signal' and last_exit_code == 137
          text: >-
            Run `service midolman start` on {host}. Then find out what killed the agent: a person, a script, or a lack of memory (`dmesg -T`,
            or a heap dump in /var/log/midolman).
        - when: ended_by == 'request'
          text: Unless it was stopped on purpose, run `service midolman start` on {host}.
        - when: known(minions_errors)
          text: Read the end of minions.log and minions-stderr.log in /var/log/midolman on {host}, then run `service midolman start`.
        - Read the end of /var/log/midolman/upstart-stderr.log on {host}, then run `service midolman start`.
      warn: Check again in a minute. If both are still running, stop the older one.
    report:
      label: agents stopped
      caption: agent not running properly
      stops_service: true
      needed_for: [tunnels, connections, outside, dhcp, metadata, changes]
      # Flows are compared only if NSDB does not show the agent as dead.
      covered_by: [agent.packets.processed, agent.flows.topology]
      proof: {run: 'pgrep -lf [M]idolman || echo stopped', output: agent.processes}
    causes:
      effect: true
      seen_directly: true
      ruled_out_by: [nsdb.zookeeper.session]
    explains:
      # The agent invalidates flows by datapath port.
      - checks: [overlay.flow.output_port]
        join: same
        because: Only the agent removes the flows of a port that is gone.
      - checks: [overlay.tunnel.delivery]
        join: pair
        because: Without an agent no flows are installed, so new tunnel packets are dropped.
      - checks: [overlay.host.alive, nsdb.zookeeper.session, zookeeper.clients_present]
        join: same
        because: A stopped agent has no NSDB session.
      - checks: [overlay.datapath.exists, overlay.datapath.lost, overlay.tunnel.traffic, vm.tap.datapath]
        join: same
        because: A stopped agent cannot create the datapath, add ports or answer upcalls.
      - checks: [bgp.process, bgp.namespace, bgp.session, bgp.uplink.plugged]
        join: same
        because: The agent activates the uplink and starts the BGP daemons.
      - checks: [agent.bindings.port_active]
        join: same
        because: Ports are inactive without an agent.
      - checks: [agent.log.files]
        join: same
        because: A stopped agent writes no log.
      - through: [idle_agent]
        from_warning: false
        because: No agent is running to serve the test ports.

  - id: agent.process.started
    asserts: The agent has finished starting.
    subjects: fleet.agent_starts
    subject: {kind: host}
    none_reason: the run has no agent host
    skip_when: not running
    skip_reason: no agent is running
    fails_when: stage == 'connecting'
    # The rest of a start takes seconds, and an event log that was emptied looks the same.
    info_when: stage == 'setting_up'
    message:
      fail:
        - "the agent on {host} is still starting after {uptime_s:duration}: it waits for ZooKeeper at {zookeeper_servers}"
        - "the agent on {host} is still starting after {uptime_s:duration}: it waits for ZooKeeper"
      info: "the agent on {host} is still starting after {uptime_s:duration}: it is setting up its datapath and ports"
    remedy:
      fail: Make ZooKeeper reachable from {host}. The agent then finishes starting by itself; a restart does not help.
      info: Wait a minute and run again. If the agent is still starting, read the end of /var/log/midolman/midolman.log on {host}.
    unknown_reason: the agent started minutes ago, and its log was not read
    report:
      label: agents still starting
      caption: agent still starting
      stops_service: true
      breaks: [tunnels, connections, outside, dhcp, metadata, changes]
      covered_by: [agent.packets.processed, agent.flows.topology]
      proof: {run: tail -n 20 /var/log/midolman/midolman.log, look_for: what it does last, output: agent.log}
    causes:
      effect: true
      circumstantial: [host]
    explains:
      # Seen on a real agent of 2015.06.
      - checks: [overlay.datapath.exists, overlay.datapath.base_ports, overlay.datapath.bound_ports, vm.tap.datapath,
                 agent.bindings.port_active, overlay.host.alive, bgp.process, bgp.namespace, bgp.session, bgp.uplink.plugged,
                 agent.metadata.proxy]
        join: same
        from_warning: true
        because: The agent makes the datapath only after ZooKeeper has responded, and adds its ports and BGP after that.
      - checks: [overlay.tunnel.delivery]
        join: pair
        from_warning: true
        because: An agent that is still starting handles no tunnel packets.
      - through: [idle_agent]
        from_warning: false
        because: The agent has not finished starting.

  - id: agent.process.stopping
    asserts: An agent that has begun to shut down exits.
    groups: [compute, gateway]
    subjects: facts.agent
    subject: {kind: host}
    skip_when: not running
    skip_reason: no agent is running
    # A real one stayed alive in NSDB and went on forwarding. An orderly shutdown takes a second.
    warns_when: known(stopping_s) and stopping_s > 45
    message: "the agent on {host} hangs in its shutdown: it gave up {stopping_s:duration} ago after losing ZooKeeper, but is still running"
    remedy: While ZooKeeper is serving, run `service midolman restart` on {host}, which interrupts the VM traffic that still flows.
    report:
      label: agents that hang in their shutdown
      caption: agent hangs in its shutdown
      proof: {run: 'grep -i -e shutting.down -e exiting /var/log/midolman/midolman*.log | tail -n 5', output: agent.log, line: 'hutting down|exiting'}
    explains:
      - checks: [nsdb.zookeeper.session, overlay.host.alive, agent.packets.processed, agent.bindings.port_active]
        join: same
        from_warning: true
        because: The agent has stopped a part of its services, and is not restarted until it exits.

  - id: agent.process.wdog
    asserts: A watchdog restarts the agent if it exits.
    guide: [G55]
    groups: [compute, gateway]
    subjects: facts.agent
    subject: {kind: host}
    skip_when: not running
    skip_reason: no agent is running
    warns_when: not watchdog and not config.watchdog_disabled
    message: the agent on {host} has no watchdog (wdog), so it won't be restarted if it exits or hangs
    remedy: >-
      At a quiet time, run `service midolman restart` on {host}: it interrupts VM traffic. If the watchdog is still missing, reinstall midolman. To
      disable it on purpose, set WATCHDOG_DISABLE in /etc/midolman/midolman-env.sh.
    unknown_reason: the process list or midolman-env.sh was not read
    report:
      label: missing watchdogs
      caption: watchdog missing
      proof: {run: 'pgrep -lf [M]idolman || echo stopped', output: agent.processes}

  - id: agent.process.uptime
    asserts: The agent is not in a restart loop.
    guide: [G22]
    groups: [compute, gateway]
    subjects: facts.agent
    subject: {kind: host}
    skip_when: not known(restarts_last_hour) and known(uptime_s) and uptime_s > 3600
    skip_reason: the agent has been running for over an hour
    # A loop that began minutes ago has not reached the hourly limit yet. Stops on request are counted apart.
    fails_when: >-
      not restarts_stopped and (restarts_last_hour >= limit('agent_restarts_fail')
      or (restarts_last_hour > limit('agent_restarts_fail') / 2 and known(uptime_s) and uptime_s * limit('agent_restarts_fail') < 3600))
    log: agent
    warns_when: restarts_last_hour + requested_stops_last_hour >= limit('agent_restarts_warn')
    keeps: [last_exit_code]
    message:
      - when: &mostly_on_request restarts_last_hour < limit('agent_restarts_warn') and requested_stops_last_hour > 0
        text: >-
          the agent restarted {restarts_last_hour + requested_stops_last_hour} times in the last hour, {requested_stops_last_hour} of them
          on request
      - when: known(minions_errors)
        text: the agent restarted {restarts_last_hour} times in the last hour, most recently because its second process kept exiting (see minions.log)
      - when: 128 < last_exit_code < 160
        text: the agent restarted {restarts_last_hour} times in the last hour, most recently after signal {last_exit_code - 128}
      - the agent restarted {restarts_last_hour} times in the last hour, most recently with exit code {last_exit_code}
      - the agent restarted {restarts_last_hour} times in the last hour
    remedy:
      - when: *mostly_on_request
        text: Each restart interrupts VM traffic. Unless you know who asked for them, look for a job on {host} that restarts midolman.
      - when: known(minions_errors)
        text: Read the end of minions.log and minions-stderr.log in /var/log/midolman on {host}.
      - >-
        Read /var/log/midolman/midolman.log on {host} just before a restart. Exit codes: 1 missing configuration, 2 lost host ID or kernel
        interface, 29 or 30 ZooKeeper lost, 113 unhandled error, 114 dead packet thread, 115 its second process died (see minions.log).
        Signals: 6 or 11 JVM crash, 9 the watchdog or lack of memory, 15 stopped on request.
    unknown_reason: the watchdog's log was not read
    report:
      label: agents restarting
      caption: agent restarting
      stops_service: true
      breaks: [tunnels, connections, outside, dhcp, metadata]
      rate: true
      proof: {run: '', output: agent.watchdog_log, line: died}
    causes:
      effect: true
    explains:
      - checks: [overlay.host.alive, bgp.session, bgp.session.stable, overlay.datapath.exists, agent.bindings.port_active]
        join: same
        because: An agent in a restart loop takes these down each time.
      # Seen on a real agent of 2015.06.
      - checks: [agent.process.started]
        join: same
        because: An agent in a restart loop is often caught starting.
      - checks: [bgp.process, bgp.namespace, bgp.uplink.plugged]
        join: same
        because: The BGP daemons are killed whenever the agent starts.
      - checks: [nsdb.events.expired]
        join: same
        because: An agent in a restart loop loses its session each time.
      - checks: [overlay.datapath.lost]
        join: same
        because: The agent logs why it exits, and handles no packets until it is back.
        when: [{cause: status, in: [fail]}]
      - checks: [agent.metadata.proxy]
        join: same
        because: The metadata proxy is part of the agent.
      - through: [idle_agent]
        from_warning: false
        because: The agent keeps restarting.

  - id: agent.packets.processed
    asserts: The agent handles the packets that match no flow.
    subjects: fleet.packet_processing
    subject: {kind: host}
    rests_on: []
    keeps: [needs_watch]
    none_reason: the run has no agent host
    skip_when: activity == 'not_shown'
    skip_reason: the agent's traffic shows neither that it works nor that it does not
    fails_when: activity in ['stalled', 'abandoning', 'frozen']
    unknown_when: activity == 'just_frozen'
    info_when: activity == 'no_result'
    message:
      fail:
        - when: activity == 'stalled'
          text: the agent on {host} processed none of the {packets} packets that it got in {seconds:.0f} s, so no new connection works there
        - when: activity == 'abandoning'
          text: the agent on {host} drops every new packet after an error or a timeout ({packets} in {seconds:.0f} s), so no new connection works there
        - >-
          the agent on {host} handles no packets, so no new connection works there; it got {packets} in {seconds:.0f} s, sent none on, and neither
          added nor expired a flow
      unknown: the agent on {host} got {packets} packets in {seconds:.0f} s and shows no sign of handling them
      info: the agent on {host} got {packets} packets in {seconds:.0f} s and sent next to none on
    remedy:
      fail: >-
        Read the end of /var/log/midolman/midolman.log on {host}. If nothing explains it, run `service midolman restart` on {host}, which
        interrupts the VM traffic that still flows.
      info: Rules may drop them. midonet.diagnostics.connectivity tests the agent with packets of its own.
      unknown: Test the agent with midonet.diagnostics.connectivity, and read the end of /var/log/midolman/midolman.log on {host}.
    report:
      label: agents that handle no packets
      caption: agent handles no packets
      stops_service: true
      needed_for: [tunnels, connections, outside, dhcp, metadata]
      note: true
      volatile: [activity, needs_watch]
      proof:
        run: grep -e notifications -e packetsProcessed /var/log/midolman/*.metrics.log | cut -d, -f1-3 | tail
        run_legacy: mm-dpctl --show-dp midonet
        look_for: notifications or Misses that grow, while packetsProcessed or Flows stand still
        output: overlay.datapath
        line: Flows|Misses
    causes:
      effect: true
      explained_like: [connectivity.agent.forwarding]
    explains:
      - through: [idle_agent]
        because: Every packet without a flow waits for the agent.
      - checks: [overlay.tunnel.traffic, bgp.neigh, bgp.session, bgp.session.stable]
        join: same
        because: Every packet without a flow waits for the agent.
      - checks: [overlay.tunnel.delivery]
        join: pair
        because: The agent installs no flows for new tunnel packets.
      - checks: [agent.flows.topology]
        join: same
        because: The agent removes no outdated flows.

  - id: agent.flows.topology
    asserts: The sampled flows of the agent do what the virtual topology says.
    subjects: fleet.revalidated_flows
    subject: {kind: flow, name: interface, key: ending}
    suspects: {traffic: [minion], unless: changed}
    rests_on: [interface, ending, path]
    keeps: [source, destination, vm_ports, may_linger, sampled_at, outdated_at, traffic]
    none_reason: the run has no agent host
    skip_when: confirmed == 0 and actual == ''
    skip_reason: no flow that forwards packets could be compared with the topology
    fails_when: actual != '' and not outvotes_us
    unknown_when: outvotes_us
    message:
      fail:
        - "the agent on {host} has missed a change: {actual}, but {expected}; {changed}"
        - "the agent on {host} does not follow the topology: {actual}, but {expected}"
      unknown:
        - when: is_answered
          text: "the model and the traffic disagree: new connections on {host} are answered; {actual}, but by this collection's simulation {expected}"
        - >-
          this collection's simulator may be wrong: at least three agents contradict it in the same way, and none agrees with it.
          On {host}, {actual}, but {expected}
    remedy:
      fail: Run `service midolman restart` on {host}, which makes it read the topology again, and interrupts the traffic of its VMs.
      unknown: Leave the agents running. Check this traffic with midonet.diagnostics.trace and midonet_mm_trace, and report it with an anonymised record.
    report:
      label: flows against the topology
      caption: flows contradict the topology
      breaks: [connections, changes]
      merges_healthy: true
      volatile: [confirmed, source, destination, actual, expected, path, changed, is_answered, may_linger, sampled_at, outdated_at, traffic]
      proof:
        run: mm-dpctl datapath --dump midonet | grep -F -A 7 NetworkDst={destination},
        run_legacy: mm-dpctl --dump-dp midonet | grep -F -A 12 -e dst={destination}, -e tip={destination},
        look_for: where the flows from {source} lead; one without Output drops its packets
        output: overlay.flow_sample
        line: ' {source} .* {destination} '
    explains:
      - checks: [overlay.flow_state.delivery]
        join: pair
        because: An agent with an outdated topology sends flow state to the wrong hosts, or does not use it.
      - checks: [agent.bindings.port_active, overlay.datapath.bound_ports, vm.tap.datapath, overlay.flow.output_port, connectivity.agent.port]
        join: same
        because: The agent does not notice changes.
      - checks: [overlay.tunnel.destination]
        join: same
        because: The agent sends packets to where a port used to be.

  - id: agent.connections.replies
    asserts: Connections that the host's VMs open get replies.
    subjects: fleet.new_connections
    subject: {kind: host}
    none_reason: no VM has opened a sampled connection to another host
    skip_when: completed == 0 and failed == 0
    skip_reason: the sampled flows do not show whether there were replies
    info_when: completed == 0
    message: none of {failed} sampled connections from {host} got a reply
    remedy: Their servers may be down. midonet.diagnostics.connectivity tests the agent with packets of its own.
    report:
      label: connections without replies
      shows: {connections: answered connections}
      volatile: [completed, failed]
      proof: {module: datapath_info, output: overlay.flow_sample}

  - id: agent.flows.replayed
    asserts: The report says how many flows were compared with the topology.
    subjects: fleet.flow_counts
    subject: {kind: fleet}
    skip_when: installed == 0
    skip_reason: no flows were sampled
    info_when: installed > 0
    message:
      - when: replayed == agreeing + undecided
        text: "Replayed {replayed} of {installed} flows: {agreeing} agree with the topology, {undecided} undecided"
      - "Replayed {replayed} of {installed} flows: {agreeing} agree with the topology, {undecided} undecided, {replayed - agreeing - undecided} suspected"
    report:
      label: replayed flows
      statistics: true
      volatile: [installed, replayed, agreeing, undecided]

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

  - id: agent.host_id.unique
    asserts: The agent's host ID is unique.
    subjects: fleet.agents
    subject: {kind: host, key: host_id}
    none_reason: the run has no agent host
    fails_when: len(twins) > 0
    message: "{host} shares host ID {host_id} with {twins}: probably a cloned image"
    remedy: >-
      On the clone only (port bindings follow the ID), stop the agent and move /etc/midonet_host_id.properties or /etc/midolman/host_uuid.properties
      aside. Start the agent, add the new ID to the tunnel zone and bind the clone's ports again. Its VMs have no traffic until then.
    unknown_reason: the host ID file was not read
    report:
      label: duplicate host IDs
      compares_hosts: true
      caption: duplicate host ID
      breaks: [tunnels, connections, outside, dhcp, metadata]
      proof:
        run: grep -sH host_uuid /etc/midonet_host_id.properties /etc/midolman/host_uuid.properties
        look_for: the same ID as on the other host
        output: agent.host_id
        line: '{key}'
    causes:
      conclusive: true
      other_hosts: twins
      group_by: key
    explains:
      - checks: [underlay.identity.unique]
        join: same
        because: A clone shares its identities with the original.
      - checks: [overlay.tunnel.destination, overlay.tunnel.delivery]
        join: pair
        because: Tunnel packets for one host go to the other host with the same ID.
      - checks: [agent.process.uptime, overlay.host.alive]
        join: same
        because: Two agents compete for one host ID, and the loser exits.
      - checks: [agent.host_id.kept]
        join: same
        because: The host's own ID was overwritten with the other host's.
      - checks: [agent.bindings.unique]
        join: same
        because: Two agents with the same host ID claim each other's ports.
      - checks: [nsdb.zookeeper.session]
        join: same
        because: The agent that lost the host ID has no session.

  - id: agent.host_id.kept
    asserts: No port in use is bound to a former ID of its host.
    subjects: fleet.former_identities
    subject: {kind: host, key: former_id}
    none_reason: no dead host in NSDB has the name or address of a host of the run
    fails_when: len(vm_ports) > 0
    message: "{host} has a new host ID, {host_id}, but its ports are still bound to its former ID {former_id}"
    remedy:
      - when: new_bindings > 0
        text: >-
          Other ports already use the new ID, so keep it. In the tunnel zone, replace the member {former_id} with {host_id}. Then list the
          ports that are left with `midonet-cli -e host {former_id} list binding` on an API host, and bind each again with mm-ctl on {host},
          unless its VM is starting, stopping or migrating.
      - >-
        Unless a VM has been started on {host} since this run, give it its former ID back. Stop the agent, set host_uuid={former_id} in
        /etc/midonet_host_id.properties (or /etc/midolman/host_uuid.properties), and start it. This interrupts nothing: its ports have no
        traffic. The tunnel zone must list {former_id}, and not {host_id}.
    report:
      label: changed host IDs
      caption: host ID changed
      breaks: [tunnels, connections, outside, dhcp, metadata]
      proof:
        run: grep -sH host_uuid /etc/midonet_host_id.properties /etc/midolman/host_uuid.properties
        look_for: an ID other than {key}
        output: agent.host_id
    explains:
      - checks: [overlay.zone.member, topology.port.bound, bgp.uplink.plugged]
        join: same
        because: The tunnel zone and the bindings belong to the former ID.
      - checks: [overlay.host.alive]
        join: same
        because: NSDB knows the host by its former ID.
        when: [{effect: registered, in: [false]}]
      - checks: [bgp.redundancy]
        join: all
        because: The gateway's uplink belongs to its former ID.
        when: [{member: bgp.uplink.plugged, where: cause.host}]

  - id: agent.config.zk_hosts
    asserts: The agent uses the same ZooKeeper servers as the others.
    subjects: fleet.agents
    subject: {kind: host, key: host_id}
    none_reason: the run has no agent host
    fails_when: >-
      (known(nsdb.semicolons) and nsdb.semicolons) or not nsdb.same_zookeeper_servers or not (not known(nsdb.same_root_key) or nsdb.same_root_key)
      or (known(nsdb.foreign_servers) and len(nsdb.foreign_servers) > 0)
    warns_when: nsdb.one_server and nsdb.ensemble_size >= 3
    message:
      fail:
        - when: nsdb.semicolons
          text: the agent's ZooKeeper servers are separated by semicolons instead of commas
        - when: starting and not nsdb.same_zookeeper_servers
          text: "the agent cannot finish starting: it waits for ZooKeeper at {nsdb.zookeeper_servers}, but most agents use {nsdb.common_zookeeper_servers}"
        - when: not nsdb.same_zookeeper_servers or not nsdb.same_root_key
          text: >-
            the agent has other ZooKeeper settings than the rest:
            it uses ZooKeeper at {nsdb.zookeeper_servers} (root {nsdb.root_key}), but most agents use {nsdb.common_zookeeper_servers} (root
            {nsdb.common_root_key})
        - when: not nsdb.same_zookeeper_servers
          text: >-
            the agent has other ZooKeeper settings than the rest: it uses ZooKeeper at {nsdb.zookeeper_servers}, but most agents use
            {nsdb.common_zookeeper_servers}
        - the agent uses ZooKeeper at {nsdb.foreign_servers}, which the ensemble does not include; its servers are {nsdb.zookeeper_servers}
      warn: the agent uses only one of the {nsdb.ensemble_size} ZooKeeper servers ({nsdb.zookeeper_servers}), and will stop if it fails
    remedy:
      - when: nsdb.semicolons
        text: Use commas in zookeeper_hosts in /etc/midolman/midolman.conf on {host}. Then restart the agent, which interrupts VM traffic.
      - when: nsdb.same_zookeeper_servers and not nsdb.same_root_key
        text: Set root_key in /etc/midolman/midolman.conf on {host} to {nsdb.common_root_key}. Then restart the agent, which interrupts VM traffic.
      - when: nsdb.same_zookeeper_servers
        text: >-
          List all servers of the ensemble, and no others, in zookeeper_hosts in /etc/midolman/midolman.conf on {host}. Then restart the agent, which
          interrupts VM traffic.
      - >-
        Set zookeeper_hosts in /etc/midolman/midolman.conf on {host} to {nsdb.common_zookeeper_servers}. Then restart the agent, which interrupts VM
        traffic.
    unknown_reason: the ZooKeeper servers are missing from the agent's configuration or from their own
    report:
      label: wrong ZooKeeper lists
      compares_hosts: true
      caption: wrong ZooKeeper list
      proof:
        run: grep -e zookeeper_hosts -e root_key /etc/midolman/midolman.conf
        look_for: other servers or another key than on a healthy agent
        output: agent.config
        line: ^\s*(zookeeper_hosts|root_key)
    causes:
      settings: [nsdb.zookeeper_servers, nsdb.root_key]
    explains:
      - checks: [nsdb.zookeeper.connect, nsdb.zookeeper.session, overlay.host.alive, agent.process.uptime, zookeeper.clients_present]
        join: same
        because: The agent is configured for another NSDB.
      - checks: [vm.tap.datapath, overlay.datapath.bound_ports, agent.bindings.port_active, bgp.namespace]
        join: same
        because: The agent does not see the bindings in this NSDB.
        when: [{failed: overlay.host.alive, where: cause.host}]
      # Seen on a real agent of 2015.06.
      - checks: [underlay.neigh.peers, underlay.route.peers]
        join: same
        because: The host only tries this address because of the wrong list.
        when: [{effect: purpose, in: [zookeeper]}]
      - checks: [api.same_cloud]
        join: all
        because: The agents are configured for another NSDB than the API.
        when: [{cause: share, at_least: 1}]

  - id: agent.config.files
    asserts: The agent's configuration files exist.
    guide: [G54]
    groups: [compute, gateway]
    subjects: facts.files.needed
    subject: {kind: file, name: name}
    none_reason: no agent files are needed here
    where: service == 'agent'
    # It cannot have started without any of them.
    skip_when: >-
      not exists and known(facts.agent.running) and facts.agent.running
      and not any(one.service == 'agent' and one.kind == 'config' for one in facts.files.found)
    skip_reason: the agent is running with files that the host does not show, as in a container
    fails_when: not exists and name != 'logback.xml'
    # The agent runs without it, and logs by its built-in settings.
    warns_when: not exists
    message: /etc/midolman/{name} is missing
    remedy: Restore {name} on {host} from a backup, a working host or the midolman package. Then restart the agent, which interrupts VM traffic.
    unknown_reason: a configuration directory is not readable
    report:
      label: missing agent files
      proof: {run: ls -l /etc/midolman, output: agent.files}
    causes:
      conclusive: true
    explains:
      - checks: [agent.process.midolman, agent.process.uptime]
        join: same
        because: The agent exits at startup when its configuration is missing.
        when: [{cause: status, in: [fail]}]

  - id: agent.version.fleet
    asserts: All agents run the same version, and none is newer than the API servers.
    subjects: fleet.agent_versions
    subject: {kind: host}
    none_reason: the run has no agent host
    skip_when: not installed
    skip_reason: the agent package is not installed
    fails_when: not same_release and not upgrading
    warns_when: not same_version or (known(newer_than_server) and newer_than_server)
    message:
      fail: "{host} has MidoNet {version}, but most agents have {common_version}: different releases are not compatible"
      warn:
        - when: not same_release
          text: "{host} has MidoNet {version}, but most agents have {common_version}: a rolling upgrade to {server_version} is not finished"
        - when: not same_version
          text: "{host} has MidoNet {version}, but most agents have {common_version}"
        - "{host} has MidoNet {version}, but the API server on {server} has the older {server_version}"
    remedy:
      - when: same_version
        text: Upgrade the API server on {server} to {version}.
      - when: not same_release and upgrading
        text: "Finish the upgrade: install {server_version} on the remaining agents, and restart them one at a time. Each restart interrupts VM traffic."
      - >-
        Finish the upgrade: API servers first, then one agent at a time. If {common_version} is the target, install it on {host} and restart the
        agent, which interrupts VM traffic.
    report:
      label: version mismatches
      compares_hosts: true
      caption: version mismatch
      proof:
        run: dpkg-query -W midolman || rpm -q midolman
        look_for: another version than on the other agents
        output: agent.packages
        line: midolman
    causes:
      settings: [version]

  - id: agent.bindings.unique
    asserts: The virtual port is bound to one interface, and the interface to one port.
    guide: [G19]
    subjects: fleet.bound_ports
    subject: {kind: port, name: interface, key: key}
    rests_on: [key]
    none_reason: no virtual port is bound to a host of the run
    fails_when: len(also_on) > 0 or (len(more_ports) > 0 and not is_shared_device)
    warns_when: len(also_on_dead) > 0
    info_when: len(more_ports) > 0
    message:
      fail:
        - when: len(also_on) > 0
          text: virtual port {key} is bound to {interface} on {host}, and also on {also_on}
        - "{interface} on {host} is bound to virtual port {key}, and also to {more_ports}"
      warn: "virtual port {key} is bound to {interface} on {host}, but is also still bound to dead hosts: {also_on_dead}"
      info: "{interface} on {host} is shared by the agent's services and is also bound to {more_ports}"
    remedy:
      - when: len(also_on) == 0 and len(also_on_dead) == 0
        text: Find out which port {interface} on {host} belongs to, and remove the other binding with mm-ctl --unbind-port ID.
      - >-
        Nova shows the VM as {in_nova}. While it is not moving, remove the other binding with mm-ctl --unbind-port ID on the wrong host,
        or with midonet-cli if that host is gone.
      - >-
        Check first where the VM runs, and that it is not starting, stopping or migrating (openstack server show).
        Then remove the other binding with mm-ctl --unbind-port ID on the wrong host, or with
        midonet-cli if that host is gone.
    report:
      note_clears: true
      label: ports bound twice
      volatile: [in_nova]
      caption: bound twice
      breaks: [tunnels, connections, outside, dhcp, metadata]
      proof:
        module: topology_info -a port={key}
        look_for: more than one binding
        group: api
        output: topology.nsdb
        section: Port$
        line: '{key}'
    causes:
      other_hosts: also_on
      group_by: key
    explains:
      - checks: [overlay.tunnel.destination]
        join: pair
        because: Packets for the port go to the other host to which it is bound.
      - checks: [agent.bindings.port_active, topology.port.bound]
        join: port
        because: A port can only be active on one of the two hosts.
      - checks: [vm.tap.name, vm.tap.datapath, overlay.datapath.bound_ports]
        join: port
        because: The interface is on the other host to which the port is bound.
        when: [{cause: status, in: [fail]}]

  - id: agent.bindings.agree
    asserts: The virtual port and its host agree on the binding.
    guide: [G19]
    subjects: fleet.bound_ports
    subject: {kind: port, name: interface, key: key}
    rests_on: [key]
    none_reason: no virtual port is bound to a host of the run
    # Up to 2015.06 a binding is stored at the port, which others send by, and at the host, whose agent plugs by it.
    fails_when: not told_to_host
    warns_when: len(stale_on) > 0
    message:
      fail: virtual port {key} is bound to {interface} on {host}, but is missing from the host's binding list, so the agent does not plug it in
      warn: virtual port {key} has moved to {host}, but is still listed on {stale_on}
    remedy:
      fail: >-
        If a VM uses it, that must still run on {host}, and not be starting, stopping or migrating.
        Run `mm-ctl --bind-port {key} {interface}` on {host}.
      warn: >-
        If {stale_on} no longer has the interface, delete the old binding: `midonet-cli -e host {stale_host_id} delete binding port {key}` on an API host.
    report:
      label: bindings missing from hosts
      caption: binding missing
      breaks: [tunnels, connections, outside, dhcp, metadata]
      proof:
        module: topology_info -a port={key}
        look_for: the hosts that list it
        group: api
        output: topology.nsdb
        section: Port$
    explains:
      # Seen on 2015.06 with a port that was bound elsewhere without being unbound.
      - checks: [agent.bindings.port_active]
        join: port
        because: The agent only activates ports that are in its host's binding list.
        when: [{cause: status, in: [fail]}]

  - id: agent.bindings.port_active
    asserts: Bound ports are active when their interface is up.
    guide: [G19, G41]
    subjects: fleet.bound_ports
    subject: {kind: port, name: interface, key: key}
    rests_on: [key]
    none_reason: no virtual port is bound to a host of the run
    # vm.tap and underlay.link report an interface that is missing or down.
    skip_when: not active_told or not interface_up
    skip_reason: the interface is not up, or this API version does not report whether ports are active
    fails_when: not active
    message: "{interface} on {host} is up, but NSDB shows its virtual port {key} as inactive"
    remedy: >-
      If a VM uses it, that must still run on {host}, and not be starting, stopping or migrating.
      Run `mm-ctl --unbind-port {key} && sleep 5 && mm-ctl --bind-port {key} {interface}` on {host}, which interrupts only this port. If that
      doesn't help, search /var/log/midolman/midolman.log for {interface}, then restart the agent, which interrupts all VM traffic.
    report:
      label: inactive ports
      caption: port inactive
      breaks: [tunnels, connections, outside, dhcp, metadata]
      proof:
        module: topology_info -a port={key}
        look_for: active is false
        group: api
        output: topology.nsdb
        section: Port$
    causes:
      effect: true

  - id: agent.bindings.flaps
    asserts: No bound port keeps going inactive.
    subjects: fleet.port_flaps
    subject: {kind: port, name: interface, key: key}
    none_reason: no bound port went inactive in the last hour
    # A port that has been steady for a quarter of an hour has recovered.
    warns_when: flaps >= 5 and age_s <= 900
    message: "port {port} is flapping: it went inactive {flaps} times in the last hour, most recently {age_s:duration} ago"
    remedy: >-
      Search /var/log/midolman/midolman.log and the kernel's log on {host} for {interface}. Look for a VM that keeps restarting, a link that
      keeps going down, or another program that manages the interface.
    report:
      label: flapping ports
      caption: port flapping
      volatile: [flaps, age_s]
      proof: {run: 'grep -h {key} /var/log/midolman/midolman.log | tail', look_for: the port going up and down, output: topology.nsdb, line: '{key}'}

  - id: agent.metadata.enabled
    asserts: Either all compute hosts serve metadata, or none does.
    subjects: fleet.metadata_proxies
    subject: {kind: host}
    none_reason: the run has no compute host
    skip_when: enabled_hosts == 0
    skip_reason: no compute host is known to serve metadata
    fails_when: not enabled and enabled_hosts > disabled_hosts
    warns_when: not enabled
    message: "{host} does not serve metadata to its VMs, unlike {enabled_hosts} of the {enabled_hosts + disabled_hosts} compute hosts"
    remedy: >-
      Set agent.openstack.metadata.enabled to true for {host} with mn-conf, or remove the host's own value (mn-conf unset). Then restart its
      agent, which briefly interrupts VM traffic.
    report:
      label: metadata switched off
      breaks: [metadata]
      proof: {run: mn-conf get -h local agent.openstack.metadata.enabled, output: agent.settings, line: enabled=false}

  - id: agent.metadata.proxy
    asserts: Where metadata is enabled, its interface is up and the proxy takes the requests of VMs.
    subjects: fleet.metadata_proxies
    subject: {kind: host}
    none_reason: the run has no compute host
    skip_when: not enabled or not agent_running
    skip_reason: the agent does not serve metadata, or is not running
    # udev may also have been faster than the agent, so only a lack of answers proves it. A large table forgets the VMs that got one.
    fails_when: >-
      not link_exists or not link_up or not has_address or not listens
      or (known(address_was_set) and address_was_set and unanswered > 0 and (keeps_neighbours or (known(new_packets) and new_packets > 0)))
    warns_when: known(address_was_set) and address_was_set and unanswered > 0
    message:
      - when: not link_exists
        text: "metadata is enabled, but {host} has no interface named metadata: its VMs get no SSH keys or user data"
      - when: not link_up
        text: "the interface metadata on {host} is down: its VMs get no SSH keys or user data"
      - when: not has_address
        text: "the interface metadata on {host} has lost the address 169.254.169.254: its VMs get no SSH keys or user data"
      - when: not listens
        text: "the metadata proxy on {host} is not listening on 169.254.169.254:9697: its VMs get no SSH keys or user data"
      - >-
        the MAC address of the interface metadata on {host} was replaced, and there is no sign of an answer to the {unanswered} packets that
        VMs sent to it
    remedy:
      - when: not link_exists or not listens
        text: >-
          Search /var/log/midolman/midolman.log on {host} for metadata, then restart the agent, which starts the proxy only at startup. This briefly
          interrupts VM traffic.
      - when: not link_up
        text: Run `ip link set metadata up` on {host}, and keep the network manager away from that interface.
      - when: not has_address
        text: Run `ip addr add 169.254.169.254/16 dev metadata` on {host}, and keep the network manager away from that interface.
      - >-
        The agent keeps sending to the first address. Give the interface a file in /etc/systemd/network on {host} (OriginalName=metadata,
        MACAddressPolicy=none), then restart the agent, which interrupts VM traffic.
    unknown_reason: the host's interfaces, addresses or listening sockets are unknown
    report:
      label: metadata proxy down
      needed_for: [metadata]
      proof: {run: ip addr show metadata; ss -ltn sport = :9697, output: underlay.ip_addr, line: metadata}

  - id: agent.metadata.nova
    asserts: Nova's metadata API accepts a connection from each host that forwards requests to it.
    subjects: fleet.metadata_proxies
    subject: {kind: connection, name: nova_server}
    none_reason: the run has no compute host
    skip_when: not enabled or (enabled and not known(nova_result))
    skip_reason: the agent does not serve metadata, or no connection to Nova was tried
    suspects: {traffic: [nova]}
    fails_when: nova_result != 'open' and not nova_probe_lost
    warns_when: nova_probe_lost
    message: "cannot connect to Nova's metadata API at {nova_server}: {nova_result}"
    remedy:
      - when: nova_is_local
        text: >-
          Set agent.openstack.metadata.nova_metadata_url to the address of Nova's metadata API with mn-conf. Then restart the agent on {host}, which
          interrupts VM traffic.
      - when: nova_result == 'unresolved'
        text: Make the name in {nova_server} resolve on {host}, or correct agent.openstack.metadata.nova_metadata_url in mn-conf.
      - Check that Nova's metadata API is running at {nova_server} and lets {host} in, or correct agent.openstack.metadata.nova_metadata_url in mn-conf.
    report:
      label: Nova unreachable
      needed_for: [metadata]
      proof: {run: mn-conf get -h local agent.openstack.metadata.nova_metadata_url, output: agent.settings, line: nova_metadata_url}
    causes:
      needs_network: true
      configured_in: agent.openstack.metadata.nova_metadata_url in mn-conf
    explains:
      - checks: [agent.log.errors]
        join: same
        from_warning: true
        because: The agent logs each metadata request that it cannot forward.
        when: [{effect: signature, in: [metadata_unreachable]}]

  - id: agent.metadata.requests
    asserts: No metadata request of the running agent has failed without a success after it.
    subjects: fleet.log_messages
    subject: {kind: program, name: name}
    none_reason: the run has no agent host
    where: service == 'agent'
    warns_when: awaits_success
    message: "metadata requests failed {age_s:duration} ago, and none has been seen to succeed since: {message}"
    remedy: >-
      {remedy} Agents log no successes, so request http://169.254.169.254/latest/meta-data/ in a VM on {host} to see whether it works now.
    report:
      label: failed metadata requests
      volatile: [age_s]
      merges_healthy: true
      proof: {run: grep -hi meta.data /var/log/midolman/midolman.log | tail, look_for: the failed requests, output: agent.log}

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
    asserts: The agent repeats no warning or error.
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
