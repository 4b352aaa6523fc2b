---
# Whether the servers form one ensemble that has a quorum and gives its clients sessions.
checks:
  - id: zookeeper.mode
    asserts: ZooKeeper is serving requests as a member of its ensemble.
    guide: [G44]
    subjects: fleet.ensemble_states
    subject: {kind: server}
    none_reason: the run has no ZooKeeper server
    fails_when: not serving or (mode == 'standalone' and fleet.ensemble.voters > 1) or read_only
    log: zookeeper
    unknown_reason: the server did not report its role in the ensemble
    keeps: [mode]
    message:
      - when: read_only
        text: ZooKeeper is read-only, and accepts no changes
      - when: mode == 'standalone'
        text: ZooKeeper runs standalone, although the ensemble has {fleet.ensemble.voters} voters
      - ZooKeeper is not serving requests
    remedy:
      - when: mode == 'standalone'
        text: Restart ZooKeeper on {host} with the same server lines in zoo.cfg as the others. Changes that only this server has are lost.
      - when: fleet.ensemble.has_quorum
        text: >-
          The other servers have a quorum. Read the ZooKeeper logs on {host} and on the leader for why it does not join. If it cannot connect,
          check the leader's port 2888.
      - "Restore the quorum first: the ZooKeeper log on {host} shows which servers it misses."
    report:
      label: ZooKeeper not serving
      caption: not serving in the ensemble
      needed_for: [changes]
      redundant: true
      proof:
        module: zookeeper_info -a query=zookeeper.[serving,mode]
        look_for: false, or a mode other than leader or follower
        line: not currently serving|^Mode
      picture: voters
    causes:
      effect: true
      needs_network: true
      per_path: {serving: [false]}
    explains:
      - checks: [zookeeper.followers]
        join: server
        because: A voter that is not serving does not follow the leader.
      # Small clouds run agents and ZooKeeper on the same hosts.
      - checks: [agent.process.midolman]
        join: same
        because: The agent shuts down if it can only reach the local server and that server is not serving.
        when:
          - {effect: session_lost, in: [true]}
          - &not_killed {effect: ended_by, not_in: [signal, watchdog, request], or_missing: true}
          - &not_running {effect: running, in: [false], or_missing: true}

  - id: zookeeper.access
    asserts: ZooKeeper requires no authentication that its clients lack.
    guide: [G44]
    subjects: fleet.zookeeper_access
    subject: {kind: server}
    none_reason: no ZooKeeper server is serving
    fails_when: refuses_clients
    keeps: [all_refuse]
    message: ZooKeeper on {host} requires authentication (SASL), and no client has a session there
    remedy: >-
      Give the agents and API servers credentials for ZooKeeper. If the requirement is a mistake, remove sessionRequireClientSASLAuth and
      enforce.auth.enabled from zoo.cfg and the Java options on {host}, check that the other servers have a quorum, and run `service zookeeper
      restart`, which interrupts this server's part in it.
    unknown_reason: the server's configuration or its clients are unknown
    report:
      stops_service: true
      label: clients refused
      breaks: {changes: {all_refuse: [true]}}
      proof:
        run: grep -Rsh -e ClientSASLAuth -e enforce.auth -e expected.auth /etc/zookeeper /var/log/zookeeper | tail
        look_for: the setting, or sessions that were closed for lack of authentication
        output: zookeeper.config
    explains:
      - checks: [zookeeper.sessions, nsdb.zookeeper.session, overlay.host.alive, zookeeper.clients_present, agent.bindings.port_active, nsdb.events.expired]
        join: all
        because: Every server closes the sessions of clients that do not authenticate.
        when: &all_refuse [{cause: all_refuse, in: [true]}]
      - checks: [agent.process.uptime, agent.process.midolman, bgp.session, bgp.session.stable, bgp.redundancy, api.http]
        join: all
        because: Neither agents nor the API work without a session.
        when: *all_refuse

  - id: zookeeper.separate
    asserts: The ZooKeeper servers form one ensemble.
    guide: [G44]
    subjects: fleet.ensemble
    subject: {kind: ensemble}
    fails_when: alone_count > 1
    unknown_reason: not every ZooKeeper server reported its role
    message: "{alone} each run standalone: there are {alone_count} separate databases, and each agent sees only one"
    remedy: >-
      Back up every dataDir and dataLogDir, and keep the data of the server with the most agents. Put the same server lines in zoo.cfg on {alone}
      and set each myid. Stop all servers, move version-2 out of dataDir and dataLogDir on the others, and start the one with the data first. This
      interrupts all agents, and loses the changes that only the other servers have.
    report:
      label: separate ZooKeeper databases
      breaks: [changes]
      proof:
        module: zookeeper_info -a query=zookeeper.mode
        look_for: standalone
        line: '^Mode: standalone'
    explains:
      - checks: [zookeeper.mode, zookeeper.clients_present, overlay.host.alive]
        join: all
        because: Standalone servers have separate databases and cannot see each other's clients.
      - checks: [api.same_cloud]
        join: all
        because: The API and the agents use different standalone servers.

  - id: zookeeper.sessions
    asserts: Agents that connect to ZooKeeper get a session.
    guide: [G23, G44]
    subjects: fleet.zookeeper_sessions
    subject: {kind: ensemble}
    skip_when: clients < 2 or not fleet.ensemble.has_quorum
    skip_reason: fewer than two agents can be compared, or there is no quorum
    # One agent without a session is its own fault; all of them are not.
    fails_when: without == clients
    message:
      - none of the {clients} agents that connect to ZooKeeper has a session; {refusal}
      - none of the {clients} agents that connect to ZooKeeper has a session
    remedy:
      - "{remedy}."
      - Find out from the ZooKeeper logs why the sessions are closed, then restart the agents one at a time, which interrupts VM traffic.
    report:
      label: sessions refused
      breaks: [changes]
    explains:
      # Seen after ZooKeeper's data was restored from a backup.
      - checks: [nsdb.zookeeper.session, overlay.host.alive, zookeeper.clients_present, agent.bindings.port_active, nsdb.events.expired]
        join: all
        because: ZooKeeper refuses all agent sessions.
      - checks: [agent.process.midolman]
        join: all
        because: Agents shut themselves down when the session does not come back.
        when: [{effect: ended_by, not_in: [request], or_missing: true}]
      - checks: [agent.process.uptime, bgp.session, bgp.session.stable, bgp.redundancy]
        join: all
        because: Agents shut themselves down when the session does not come back.

  - id: zookeeper.quorum
    asserts: All voters are serving, with exactly one leader.
    guide: [G44]
    subjects: fleet.ensemble
    subject: {kind: ensemble}
    skip_when: known(alone_count) and alone_count > 1
    skip_reason: each server runs standalone
    fails_when: not has_quorum or leader_count != 1
    warns_when: down_count > 0
    keeps: [observers]
    # Only the leader can confirm the state of voters that are not in the run.
    unknown_when: serving_count + down_count + unknown_count < voters and not (known(followers_synced) and followers_synced >= voters - 1)
    message:
      unknown: "{reason}"
      fail:
        - when: short_by > 0 or not has_quorum
          text: "{serving_count} of {voters} voters are serving, {short_by} short of a quorum; not serving: {down}"
        - when: leader_count > 1
          text: "the ensemble has several leaders: {leaders}"
        - the ensemble has no leader
      warn:
        - when: known(has_quorum)
          text: "the ensemble has a quorum, but has lost {down_count} of {voters} voters: {down}"
        - "{down_count} of {voters} voters are not serving ({down}), and this run cannot tell whether the others have a quorum"
    remedy:
      fail:
        - when: down_count > 0
          text: Bring back {down} first. A quorum needs {quorum_needed} servers that can reach each other.
        - Compare zoo.cfg on {serving}. A quorum needs {quorum_needed} servers that can reach each other and agree on one leader.
      warn: Bring {down} back before another server fails.
    report:
      label: quorum lost or at risk
      needed_for: [connections, changes]
      proof:
        module: zookeeper_info -a query=zookeeper.[serving,mode]
        look_for: false, on a server that is not serving
      picture: quorum
    causes:
      effect: true
      members_from: zookeeper.process
      except_hosts: observers
      outage: {title: ZooKeeper has no quorum, members: are not serving, member: is not serving}
    explains:
      - checks: [nsdb.zookeeper.session, overlay.host.alive]
        join: all
        because: Without a majority of voters every client loses its session.
        when: [{cause: status, in: [fail]}]
      - checks: [nsdb.zookeeper.connect]
        join: all
        because: A voter without a majority does not serve clients.
        when:
          - {cause: status, in: [fail]}
          - {failed: zookeeper.mode, where: effect.peer}
      - checks: [agent.process.uptime]
        join: all
        because: Agents shut themselves down when the session does not come back.
        when:
          - {cause: status, in: [fail]}
          # These exit codes name another reason.
          - {effect: last_exit_code, not_in: [1, 2, 113, 114, 115, 116], or_missing: true}
      - checks: [agent.process.midolman]
        join: all
        because: Agents shut themselves down when the session does not come back.
        when:
          - {cause: status, in: [fail]}
          # Either most agents fail, or this one has shut itself down.
          - {any: [&widespread {effect: share, at_least: 0.5}, {effect: session_lost, in: [true]}]}
          - {any: [*widespread, *not_killed]}
          - {any: [*widespread, *not_running]}
      - checks: [api.process]
        join: all
        because: The cluster shuts itself down when the session does not come back.
        when: [{cause: status, in: [fail]}, {effect: session_lost, in: [true]}]
      - checks: [api.http]
        join: all
        because: The API keeps everything in ZooKeeper.
        when:
          - {cause: status, in: [fail]}
          - {any: [{effect: http_status, at_least: 500, or_missing: true}, {effect: reads_database, in: [false]}]}
      - checks: [api.auth]
        join: all
        because: The API keeps sessions and everything else in ZooKeeper.
        when:
          - {cause: status, in: [fail]}
          - {effect: login.blamed, in: [other, silence]}
      - checks: [bgp.session, bgp.session.stable]
        join: all
        because: Agents take BGP down a few seconds after losing ZooKeeper.
        when: [{cause: status, in: [fail]}]
      - checks: [bgp.redundancy]
        join: all
        because: Agents take BGP down a few seconds after losing ZooKeeper.
        when: [{cause: status, in: [fail]}]
      - checks: [zookeeper.mode]
        join: all
        because: A voter that is left without a majority stops serving; it still responds to ruok.
        when:
          - {cause: status, in: [fail]}
          # If only one voter is missing and the others serve, it is the cause, not an effect.
          - {cause: short_by, at_least: 2, or_missing: true}
      - checks: [agent.bindings.port_active]
        join: all
        because: A port is only active while its agent has a session.
        when: [{cause: status, in: [fail]}]
      - checks: [nsdb.events.expired]
        join: all
        because: Without a majority of voters every client loses its session.
        when: [{cause: status, in: [fail]}]

  - id: zookeeper.config.ensemble
    asserts: The server list and myid are consistent across the ensemble.
    subjects: fleet.ensemble_servers
    subject: {kind: server}
    none_reason: the run has no ZooKeeper server
    fails_when: not same_list or not my_id_listed or my_id_taken or loopback != ''
    warns_when: voters == 2 or voters == 4 or voters == 6
    message:
      fail:
        - when: not same_list and voters == 1
          text: zoo.cfg lists no other voter, so ZooKeeper starts standalone; most other servers list IDs {common_ids}
        - when: not same_list
          text: the server list in zoo.cfg (IDs {listed}) differs from most other servers (IDs {common_ids})
        - when: not my_id_listed
          text: myid is {my_id}, which is not in the server list (IDs {listed})
        - when: not my_id_taken
          text: ZooKeeper's own name in zoo.cfg resolves to {loopback} here, so the other servers cannot reach its election port
        - myid is {my_id}, which another server also uses
      warn: "{voters} voters survive no more failures than {voters - 1}"
    remedy:
      fail:
        - when: loopback != ''
          text: In /etc/hosts on {host}, replace {loopback} with the address that the other servers use for it. Then restart ZooKeeper there.
        - when: same_list
          text: Set myid on {host} to the number of its own server line in zoo.cfg, then restart ZooKeeper there.
        - >-
          Make the server lines in zoo.cfg on {host} match the others and set myid to its own line's number. Restart one server at a time. With
          reconfigEnabled=true, use reconfig in zkCli.sh instead: ZooKeeper overwrites edits to the file.
      warn: Add or remove one voting server.
    report:
      label: ensemble misconfigured
      compares_hosts: true
      proof:
        module: zookeeper_info -a query=zookeeper.config
        look_for: another list than on the other servers, or a myid that is not this server's number in it
        output: zookeeper.config
        line: ^server\.|^\d+$
    causes:
      ruled_out_by: [zookeeper.mode]
    explains:
      # A standalone server has no election port.
      - checks: [zookeeper.peer_ports]
        join: same
        because: A server with the wrong server list does not listen where the others expect it.
      - checks: [zookeeper.mode, zookeeper.quorum, zookeeper.process, zookeeper.followers]
        join: same
        because: A server with the wrong myid or server list cannot join the ensemble.
      - checks: [underlay.identity.unique]
        join: same
        because: The server has a duplicate myid.
        when: [{effect: what, in: [ZooKeeper myid]}]

  - id: zookeeper.peer_ports
    asserts: The other voters can reach the server's election port.
    subjects: fleet.zookeeper_voters
    subject: {kind: server}
    none_reason: there is no ensemble with several servers
    skip_when: not running
    skip_reason: the server is not running
    # Where half of the others reach it, the fault may as well be at the other half.
    fails_when: closed_count * 2 > witnesses
    log: zookeeper
    warns_when: closed_count > 0
    message: "{closed_for} cannot connect to the election port of {host} ({results}), but can reach other servers"
    remedy:
      - when: "'refused' not in results"
        text: Allow TCP 2888 and 3888 to {host} from all other ZooKeeper servers, and check the route.
      - >-
        See with `ss -ltn` whether {host} listens on the election port in zoo.cfg. If it does, look for a firewall rule that rejects {closed_for}. If
        not, restart ZooKeeper there.
    report:
      stops_service: true
      label: election ports unreachable
      compares_hosts: true
    causes:
      effect: true
      needs_network: true
      per_path: true
      shows_partition: {rank: 5}
    explains:
      - checks: [zookeeper.mode, zookeeper.followers]
        join: server
        because: The server is running, but election traffic does not reach it.
      - checks: [zookeeper.quorum]
        join: server
        because: A voter that cannot take part in elections stops serving.
        when: [{failed: zookeeper.mode, where: cause.host}]
