---
# ZooKeeper servers, each for itself and as an ensemble.
report:
  proof: {module: zookeeper_info, group: zookeeper, output: zookeeper.srvr}
  impact: server
checks:
  - id: zookeeper.process
    asserts: ZooKeeper is running.
    guide: [G55]
    groups: [zookeeper]
    subjects: facts.zookeeper
    subject: {kind: server}
    fails_when: not running
    log: zookeeper
    message: ZooKeeper is not running on {host}
    remedy: Read the end of the ZooKeeper log on {host}, then run `service zookeeper start`.
    report:
      label: ZooKeeper stopped
      stops_service: true
      proof: {output: agent.processes, run: 'pgrep -lf [Q]uorumPeerMain || echo stopped'}
    causes:
      effect: true
      conclusive: true
      seen_directly: true
      ruled_out_by: [zookeeper.ruok, zookeeper.mode]
    explains:
      - checks: [zookeeper.ruok, zookeeper.mode, zookeeper.peer_ports]
        join: server
        because: The server is not running.
      - checks: [zookeeper.followers]
        join: server
        because: A stopped voter does not follow the leader.
      - checks: [nsdb.zookeeper.connect]
        join: server
        because: The server is not running, so its port refuses connections.
        when: [{effect: result, in: [refused]}]
      - checks: [zookeeper.quorum]
        join: server
        because: A stopped voter does not count towards the quorum.

  - id: zookeeper.config.files
    asserts: ZooKeeper's configuration files exist.
    guide: [G54]
    groups: [zookeeper]
    subjects: facts.files.needed
    subject: {kind: file, name: name}
    none_reason: no ZooKeeper files are needed here
    where: service == 'zookeeper'
    skip_when: not exists and facts.zookeeper.running
    skip_reason: the server is running with a configuration from another location
    fails_when: not exists
    message: "{host} has no {name} in /etc/zookeeper/conf, /etc/zookeeper or /opt/zookeeper/conf"
    remedy:
      - when: not any(one.service == 'zookeeper' for one in facts.files.found)
        text: "{host} has no log of ZooKeeper either. Install it with the {name} of another server, or take {host} out of the zookeeper group."
      - Restore {name} on {host} from another server, check the myid file in its dataDir, then start ZooKeeper.
    unknown_reason: a configuration directory is not readable
    report:
      label: missing ZooKeeper files
      proof:
        run: find -L /etc/zookeeper /opt/zookeeper/conf -name {name} -ls 2>&- | grep . || echo missing
        look_for: a missing or unreadable file
        output: zookeeper.config
    explains:
      - checks: [zookeeper.process]
        join: same
        because: The server does not start without its configuration.

  - id: zookeeper.ruok
    asserts: ZooKeeper responds to ruok with imok.
    guide: [G43]
    groups: [zookeeper]
    subjects: facts.zookeeper
    subject: {kind: server}
    skip_when: known(tls_only) and tls_only
    skip_reason: the server accepts only TLS
    fails_when: ruok not in ['imok', 'not_allowed'] and not (ruok in ['timeout', 'silent'] and known(serving) and serving)
    warns_when: serving and known(probe_failure)
    info_when: ruok != 'imok'
    message:
      fail:
        - when: ruok == 'silent'
          text: ZooKeeper returns an empty response to ruok
        - when: ruok == 'timeout'
          text: ZooKeeper does not respond to ruok in time
        - ZooKeeper refuses connections (ruok)
      warn: could not query ZooKeeper on {host}, because {probe_failure}; it does serve clients
      info:
        - when: ruok == 'not_allowed'
          text: ruok is not in the server's whitelist; its mode was checked instead
        - one ruok got no response, but the server responded to the next command and is serving
    log: zookeeper
    remedy:
      warn: Leave the server running. If this recurs, look on {host} for a firewall rule on lo, a port that differs from its settings, or long pauses.
      fail: >-
        Read the ZooKeeper log on {host}, and check that the other servers have a quorum. Then run `service zookeeper restart`, which interrupts the
        connections of this server's clients.
    report:
      note_clears: true
      label: ZooKeeper unresponsive
      stops_service: true
      rate: true
      proof:
        module: zookeeper_info -a query=zookeeper.ruok
        look_for: no imok
        output: zookeeper.ruok
    causes:
      effect: true
      ruled_out_by: [zookeeper.mode]
    explains:
      - checks: [zookeeper.mode]
        join: same
        because: An unresponsive server does not report its mode either.
      # Seen on ZooKeeper 3.4.8 when a signal stopped its process.
      - checks: [zookeeper.quorum]
        join: same
        because: An unresponsive voter is not serving.
        when: [{failed: zookeeper.mode, where: cause.host}]
      - checks: [nsdb.zookeeper.connect]
        join: server
        because: The listen queue of a hung server fills up.
        when: [{effect: result, in: [timeout]}]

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

  - id: zookeeper.followers
    asserts: All followers are in sync with the leader.
    guide: [G44]
    subjects: fleet.ensemble
    subject: {kind: ensemble}
    none_reason: the run has no ZooKeeper server
    skip_when: voters < 2 or leader_count == 0
    skip_reason: there is no leader, or the server runs standalone
    warns_when: followers_synced < voters - 1
    keeps: [observers]
    message: the leader {leaders} has only {followers_synced} of {voters - 1} followers in sync
    remedy: Check the voters that are not serving. If all are, the leader's log names the follower that it dropped.
    unknown_reason: the leader did not report its followers (mntr)
    report:
      label: followers out of sync
      proof: {output: zookeeper.mntr, line: synced_followers}
    causes:
      effect: true
      members_from: zookeeper.process
      except_hosts: observers
    explains:
      - checks: [zookeeper.latency]
        join: server
        because: The leader waits for a majority on each write, so lagging followers slow it down.
        when: [{effect: status, in: [warn]}]

  - id: zookeeper.replica.data
    asserts: Servers that have applied the same transactions have the same data.
    subjects: fleet.zookeeper_replicas
    subject: {kind: server}
    none_reason: the run has no ZooKeeper server
    skip_when: not comparable and not (sampled_twice and progress == 'ahead')
    skip_reason: no other server was seen at the same transaction
    fails_when: differs_in in ['nodes', 'ephemeral nodes'] or progress == 'ahead'
    # ZooKeeper calls this size approximate.
    warns_when: differs_in != ''
    message:
      - when: progress == 'ahead'
        text: "ZooKeeper on {host} has transactions that its leader {leader} lacks: zxid {zxid}, against {leader_zxid}"
      - "ZooKeeper on {host} has other data than {twins} at the same zxid {zxid}: {amount} {differs_in}, against {usual_amount}"
    remedy: >-
      Back up the dataDir and dataLogDir of every server, and check that the others have the right data. Then stop ZooKeeper on {host}, which interrupts its
      clients, move version-2 out of its dataDir and dataLogDir, and start it again. It then fetches the leader's copy.
    report:
      label: ZooKeeper servers with other data
      compares_hosts: true
      caption: ZooKeeper data differs
      rate: true
      breaks: [changes]
      proof:
        module: zookeeper_info -a query=zookeeper.[nodes,ephemerals,zxid]
        look_for: counts of nodes that differ from those of the other servers
        line: ^(Zxid|Node count)
    causes:
      circumstantial: true
    explains:
      - checks: &stale_views [overlay.host.alive, agent.bindings.port_active, overlay.tunnel.destination, meta.inventory.matches]
        join: all
        because: The clients of this server see other hosts and ports than the rest.
        when: [{cause: status, in: [fail]}]

  - id: zookeeper.replica.progress
    asserts: The leader commits while requests wait, and the other servers apply what it has committed.
    subjects: fleet.zookeeper_replicas
    subject: {kind: server}
    none_reason: the run has no ZooKeeper server
    skip_when: not sampled_twice
    skip_reason: needs two samples of the server and of its leader
    fails_when: progress == 'stuck' or (progress == 'commits_nothing' and waiting >= limit('zookeeper_outstanding_warn'))
    warns_when: progress == 'behind'
    message:
      - when: progress == 'commits_nothing'
        text: "the ZooKeeper leader {host} commits nothing: its zxid stayed at {zxid} for {seconds:.0f} s, while {waiting} requests wait"
      - when: progress == 'stuck'
        text: "ZooKeeper on {host} serves old data: its zxid stayed at {zxid} for {seconds:.0f} s, and its leader {leader} is at {leader_zxid}"
      - "ZooKeeper on {host} lags: after {seconds:.0f} s it had not reached the zxid that its leader {leader} had before"
    remedy:
      fail: >-
        Save a thread dump of ZooKeeper on {host} (jstack), and check that the other servers are serving. Then run `service zookeeper restart` on
        {host}, which interrupts its clients; if it leads, another server takes over.
      warn: Run again. If it still lags, compare the disk, network and garbage collection of {host} with those of the other servers.
    report:
      label: ZooKeeper servers that stand still
      caption: ZooKeeper stalled
      rate: true
      breaks: [changes]
      proof:
        module: zookeeper_info -a query=zookeeper.zxid
        look_for: a zxid that stays the same when you repeat the command
        line: ^(Zxid|Outstanding)
    causes:
      effect: true
      circumstantial: true
    explains:
      - checks: [zookeeper.outstanding, zookeeper.latency, zookeeper.followers]
        join: server
        because: Requests wait until the server has applied the changes before them.
      - checks: [zookeeper.outstanding, zookeeper.latency, api.http, api.auth]
        join: all
        because: Every change waits for the leader.
        when: [{cause: progress, in: [commits_nothing]}]
      - checks: *stale_views
        join: all
        because: The clients of this server see no changes.
        when: [{cause: status, in: [fail]}]
      - through: [expired_sessions]
        because: Heartbeats wait behind the changes.
        when: [{cause: status, in: [fail]}]

  - id: zookeeper.outstanding
    asserts: ZooKeeper has few outstanding requests.
    guide: [G44]
    groups: [zookeeper]
    subjects: facts.zookeeper
    subject: {kind: server}
    skip_when: not serving or (not known(outstanding_again) and outstanding < limit('zookeeper_outstanding_warn'))
    skip_reason: the server is not serving, or there is no second sample
    # For a moment many wait wherever agents start.
    fails_when: outstanding >= limit('zookeeper_outstanding_fail') and outstanding_again >= limit('zookeeper_outstanding_fail')
    warns_when: outstanding >= limit('zookeeper_outstanding_warn') and outstanding_again >= limit('zookeeper_outstanding_warn')
    message: ZooKeeper on {host} had {outstanding} requests outstanding, and {outstanding_again} at the second sample
    remedy: Check the transaction log disk and garbage collection on {host}, then look for a busy client in the output of cons.
    report:
      label: ZooKeeper backlog
      rate: true
      proof:
        module: zookeeper_info -a query=zookeeper.outstanding
        look_for: the number of waiting requests
        line: ^Outstanding
    causes:
      effect: true
    explains:
      - through: [expired_sessions]
        because: Sessions expire when the server is too slow.

  - id: zookeeper.clients_present
    asserts: The agent is a client of the ensemble.
    guide: [G44]
    subjects: fleet.zookeeper_members
    subject: {kind: host}
    none_reason: the run has no agent host, or no ZooKeeper server
    skip_when: not running or (known(uptime_s) and uptime_s < limit('zookeeper_client_grace_s')) or not fleet.ensemble.has_quorum
    skip_reason: no agent is running, or it has only just started, or the ensemble is not serving
    warns_when: not is_client
    message: the agent is running on {host}, but no ZooKeeper server has a connection from it
    remedy: >-
      Compare zookeeper_hosts in /etc/midolman/midolman.conf on {host} with the ensemble, and check where the agent connects: `ss -tnp dport = :2181`.
      If the host is behind NAT, waive this finding.
    unknown_reason: the servers' clients or the host's addresses are unknown
    report:
      label: agents not connected
      caption: not connected to ZooKeeper

  - id: zookeeper.latency
    asserts: ZooKeeper responds quickly.
    guide: [G44]
    groups: [zookeeper]
    subjects: facts.zookeeper
    subject: {kind: server}
    skip_when: not serving
    skip_reason: the server is not serving
    fails_when: current_latency_ms >= limit('zookeeper_latency_fail_ms')
    warns_when: current_latency_ms >= limit('zookeeper_latency_warn_ms')
    # Every write waits for the leader.
    fails_when_all:
      and: current_latency_ms >= limit('zookeeper_latency_fail_ms') and len(fleet.ensemble_states) > 1
      means: every ZooKeeper server is slow, so check the leader first
    message: requests to ZooKeeper take {current_latency_ms} ms
    unknown_reason: no request could be timed, and the average since the server's start does not show the current latency
    remedy: Check the transaction log disk (fsync warnings in the ZooKeeper log) and garbage collection on {host}.
    report:
      label: ZooKeeper slow
      rate: true
      proof:
        module: zookeeper_info -a query=zookeeper.current_latency_ms
        look_for: the milliseconds that a request takes
        output: zookeeper.request
    causes:
      effect: true
    explains:
      - checks: [zookeeper.outstanding]
        join: all
        because: Requests queue up on a slow server.
      - checks: [api.http]
        join: all
        because: The API waits for ZooKeeper on every request.
      - through: [expired_sessions]
        because: Sessions expire when the server is too slow.

  - id: zookeeper.connections
    asserts: No client is close to ZooKeeper's connection limit per address.
    guide: [G44]
    subjects: fleet.zookeeper_loads
    subject: {kind: server, peer: peer, key: client}
    none_reason: the run has no ZooKeeper server
    skip_when: not serving
    skip_reason: the server is not serving
    # Whoever is refused has all its connections; where the server does not tell them, its log does.
    fails_when: >-
      (limit > 0 and connections >= limit)
      or (not known(connections) and known(refused_age_s) and refused_age_s < limit('zookeeper_connections_recent_s'))
    warns_when: >-
      used_ratio >= limit('zookeeper_connections_warn_ratio')
      or (known(refused_age_s) and refused_age_s < limit('zookeeper_connections_recent_s'))
    unknown_reason: the server did not report its state or its connections
    message:
      - when: known(refused_age_s)
        text: "{client} is using {connections} of its {limit} allowed connections, and ZooKeeper recently refused more from one address"
      - "{client} is using {connections} of its {limit} allowed connections"
      - a client has used all of its connections, and ZooKeeper recently refused more
    remedy:
      - >-
        Find the program that opens them on {client} (`ss -tnp`) and stop it. If they are needed, raise maxClientCnxns in zoo.cfg and restart the
        servers one at a time.
      - Find the client in the ZooKeeper log and stop it. If it needs the connections, raise maxClientCnxns in zoo.cfg and restart the servers one at a time.
    report:
      merges_healthy: true
      label: clients at the connection limit
      proof:
        module: zookeeper_info -a query=zookeeper.clients
        look_for: many connections from {key}
        output: zookeeper.cons
        line: '/{client}:'
    causes:
      group_by: key
    explains:
      - checks: [nsdb.zookeeper.session]
        join: pair
        because: The server accepts no more connections from this client's address.
      - checks: [agent.process.uptime, overlay.host.alive, nsdb.events.expired, agent.bindings.port_active]
        join: pair
        because: The agent gets no session while other connections from its host use up the limit.
        when:
          - {cause: status, in: [fail]}
          - {effect: last_exit_code, in: [29], or_missing: true}

  - id: zookeeper.open_files
    asserts: ZooKeeper has file descriptors to spare.
    groups: [zookeeper]
    subjects: facts.zookeeper
    subject: {kind: server}
    skip_when: not serving or not known(max_open_files)
    skip_reason: the server is not serving, or does not report its file descriptors (mntr)
    fails_when: open_files >= max_open_files
    warns_when: open_files >= 0.95 * max_open_files
    message: ZooKeeper has {open_files} open files, and its limit is {max_open_files} file descriptors
    remedy: Look for a client that leaks connections to {host} (`ss -tn sport = :2181`), or raise the service's limit (LimitNOFILE) and restart it.
    report:
      stops_service: true
      label: exhausted file descriptors
      proof: {output: zookeeper.mntr, line: file_descriptor}
    causes:
      circumstantial: true
    explains:
      - through: [timeouts, expired_sessions, no_descriptors]
        because: A server without a free file descriptor accepts no connections.

  - id: zookeeper.config.timeout
    asserts: The server grants the session timeout that agents request.
    groups: [zookeeper]
    subjects: facts.zookeeper
    subject: {kind: server}
    skip_when: not serving or not known(limits)
    skip_reason: the server is not serving, or does not report its limits (conf)
    warns_when: limits.max_session_timeout_ms < limit('zookeeper_session_timeout_ms') / 3
    info_when: limits.max_session_timeout_ms < limit('zookeeper_session_timeout_ms')
    message: >-
      ZooKeeper expires sessions after {limits.max_session_timeout_ms} ms at most (maxSessionTimeout); agents request
      {limit('zookeeper_session_timeout_ms')} ms
    remedy: >-
      Set maxSessionTimeout={limit('zookeeper_session_timeout_ms')} in zoo.cfg on {host} (the default is 20 times tickTime), and restart one server at a
      time.
    report:
      label: short session timeouts
      proof: {output: zookeeper.config}
    causes:
      circumstantial: [limits.max_session_timeout_ms]
      settings: [limits.max_session_timeout_ms]
    explains:
      - through: [expired_sessions]
        because: With such a short timeout, any pause in the agent expires its session.

  - id: zookeeper.config.purge
    asserts: ZooKeeper's purge interval takes effect.
    groups: [zookeeper]
    subjects: facts.zookeeper
    subject: {kind: server}
    skip_when: autopurge == 'unset'
    skip_reason: zoo.cfg sets no purge interval
    warns_when: autopurge in ['off', 'overflows']
    info_when: autopurge != 'on'
    message:
      warn:
        - when: autopurge == 'off'
          text: ZooKeeper purges nothing with autopurge.purgeInterval={config.purge_interval}, so another job must delete its old files
        - autopurge.purgeInterval={config.purge_interval} overflows in ZooKeeper 3.10, so nothing is purged
      info: after an upgrade to 3.10, ZooKeeper will purge nothing with autopurge.purgeInterval={config.purge_interval}
    remedy: >-
      Set autopurge.purgeInterval to between 1 and 596 (hours) in zoo.cfg on {host}, and restart one server at a time. Each then deletes all but its
      newest snapshots (autopurge.snapRetainCount), and the topology's older history with them.
    report:
      label: old ZooKeeper files never purged
      proof: {output: zookeeper.config, line: purgeInterval}

  - id: zookeeper.log.errors
    asserts: ZooKeeper repeats no warning or error.
    guide: [G54]
    subjects: fleet.log_messages
    subject: {kind: server, name: name}
    none_reason: the run has no ZooKeeper server
    where: service == 'zookeeper'
    skip_when: not kept
    skip_reason: there is no log in the default location
    fails_when: weight == 'lost'
    warns_when: weight == 'unexplained'
    unknown_when: weight == 'lasting'
    # Agents that lost their session to a slow disk may still be down.
    info_when: weight == 'context' and (age_s < limit('zookeeper_log_recent_s') or signature == 'zookeeper_slow_disk')
    keeps: [signature, other_host, exception, remedy, may_be_outage]
    message: ["{account}: {message}; {exception}", "{account}: {message}"]
    remedy:
      - "{remedy}"
      - >-
        Read /var/log/zookeeper on {host} around that time. "Cannot open channel" points to another server or the network, disk errors to
        dataDir or dataLogDir, and load errors to this server's copy of the data.
    unknown_reason: the log was not read
    report:
      note_clears: true
      label: ZooKeeper log errors
      merges_healthy: true
      proof:
        run: grep -sh -e WARN -e ERROR /var/log/zookeeper/zookeeper.log /var/log/zookeeper/*.out | tail -n 20
        look_for: the same message, again and again
        output: zookeeper.log
        line: '{message}'
    causes:
      effect: true
      circumstantial: [message, exception]
      from_log: true
    explains:
      - checks: [zookeeper.latency, zookeeper.outstanding, zookeeper.followers, zookeeper.replica.progress]
        join: all
        from_warning: true
        because: ZooKeeper writes each change to disk before replying.
        when: [{cause: signature, in: [zookeeper_slow_disk]}]
      - through: [expired_sessions]
        because: Sessions end when the server waits for its disk, or rejects a request as too large.
        when: [{cause: signature, in: [zookeeper_slow_disk, zookeeper_frame_too_long]}]
      - checks: [zookeeper.ruok, zookeeper.mode]
        join: same
        from_warning: true
        because: A server that waits too long for its disk drops out of the ensemble.
        when: [{cause: signature, in: [zookeeper_slow_disk]}]

  - id: zookeeper.disk
    asserts: ZooKeeper has room for its data and transaction log.
    subjects: fleet.used_filesystems
    subject: {kind: filesystem, name: mount}
    none_reason: no file system is known to hold ZooKeeper's data
    where: "'zookeeper' in used_for"
    fails_when: filesystem.used_ratio >= limit('zookeeper_disk_fail_ratio') or filesystem.inodes_used_ratio >= limit('zookeeper_disk_fail_ratio')
    warns_when: filesystem.used_ratio >= limit('zookeeper_disk_warn_ratio') or filesystem.inodes_used_ratio >= limit('zookeeper_disk_warn_ratio')
    message:
      - when: filesystem.inodes_used_ratio > filesystem.used_ratio
        text: ZooKeeper's data disk {mount} has used {filesystem.inodes_used_ratio:.0%} of its inodes
      - ZooKeeper's data disk {mount} is {filesystem.used_ratio:.0%} full
    remedy: >-
      Free space on {mount} of {host}; `du -xah {mount} | sort -h | tail` shows what fills it. If that is old snapshots,
      `PATH=$PATH:/usr/share/zookeeper/bin:/usr/lib/zookeeper/bin:/opt/zookeeper/bin zkCleanup.sh -n 3` deletes all but the newest three;
      if ZooKeeper is installed elsewhere, add its bin directory. Never delete any by hand. Then restart ZooKeeper if it is not serving.
    report:
      label: ZooKeeper disk full
      proof: {output: underlay.filesystems, run: 'df -h {name}; df -i {name}', line: '\b([5-9]\d|100)% +{name}$'}
    causes:
      conclusive: true
      ruled_out_by: [zookeeper.mode]
    explains:
      - checks: [zookeeper.process, zookeeper.mode, zookeeper.latency, zookeeper.replica.progress]
        join: same
        because: ZooKeeper writes each change to disk before replying, and stops when it cannot.
      # Seen on ZooKeeper 3.8.0 with a full data directory.
      - checks: [zookeeper.ruok]
        join: same
        because: A server that cannot write accepts connections but does not reply.
      # A voter that is running but not serving counts as down.
      - checks: [zookeeper.quorum]
        join: same
        because: A voter that cannot write its transaction log stops serving.
        when: [{failed: zookeeper.mode, where: cause.host}]
      - through: [no_space]
        because: Writes to a full disk fail.

  - id: zookeeper.watch.answers
    asserts: ZooKeeper responds within a second throughout a watch.
    subjects: fleet.watched
    subject: {kind: server}
    where: kind == 'zookeeper'
    none_reason: no ZooKeeper server was watched
    skip_when: not ever_good
    skip_reason: the server never responded, which is a state that other checks report
    fails_when: longest >= limit('zookeeper_watch_bad_in_a_row')
    message: "ZooKeeper on {host} stops responding {pattern}{meanwhile}"
    remedy: On {host}, look for long garbage collections, slow writes to the transaction log, swapping, snapshots of the machine or restarts at those times.
    report:
      label: ZooKeeper servers that pause
      caption: ZooKeeper pauses
      rate: true
      needed_for: [changes]
      redundant: true
      proof: {run: 'grep -i -e fsync -e pause -e shutdown /var/log/zookeeper/zookeeper.log | tail', output: underlay.watch}
    explains:
      - checks: [zookeeper.process, zookeeper.ruok, zookeeper.mode, zookeeper.latency, zookeeper.outstanding, zookeeper.watch.serving,
                 underlay.process.state]
        join: same
        because: The server does no work while it pauses.
      - checks: [zookeeper.watch.serving, nsdb.watch.session]
        join: all
        because: Clients and other servers give up on a server that does not respond.
        when: [{effect: alongside, contains_any: [zookeeper]}]

  - id: zookeeper.watch.serving
    asserts: ZooKeeper stays in its quorum throughout a watch.
    subjects: fleet.watched
    subject: {kind: server}
    where: kind == 'quorum'
    none_reason: no ZooKeeper server was watched
    skip_when: not ever_good
    skip_reason: the server never served, which is a state that other checks report
    fails_when: times > 0
    message: "ZooKeeper on {host} stops serving {pattern}{meanwhile}"
    remedy:
      - when: "'zookeeper' in alongside"
        text: A ZooKeeper server stopped responding at the same moments. Check it first.
      - Read ZooKeeper's log on {host} and on the leader for those times, to see which server left the quorum first.
    report:
      label: ZooKeeper servers that lose the quorum
      caption: loses the quorum at times
      rate: true
      needed_for: [changes]
      redundant: true
      proof: {run: 'grep -e LOOKING -e LEADING -e FOLLOWING /var/log/zookeeper/zookeeper.log | tail', output: underlay.watch}
    causes:
      effect: true
    explains:
      - checks: [nsdb.watch.session]
        join: all
        because: A server without a quorum closes the connections of its clients.
        when: [{effect: alongside, contains_any: [quorum]}]
