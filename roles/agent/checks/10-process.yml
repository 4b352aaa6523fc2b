---
# The process of the MidoNet agent on compute and gateway hosts, and its watchdog.
report:    # the defaults for all files of this role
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
