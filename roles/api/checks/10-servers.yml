---
# The API server: midonet-api in Tomcat, or midonet-cluster.
report:
  proof: {module: midonet_facts -a gather_subset=api}
  impact: server
checks:
  - id: api.process
    asserts: The API server is running.
    guide: [G55]
    groups: [api]
    subjects: facts.api
    subject: {kind: server}
    fails_when: not running
    keeps: [session_lost]
    log: api
    message: the API server (midonet-cluster or Tomcat) is not running on {host}
    remedy:
      - Run `service {service} start` on {host}. If it stops again, read its log in /var/log/{service}.
      - Start the API server on {host} (midonet-cluster, or Tomcat before 5.0). If it stops again, read its log.
    report:
      label: API stopped
      breaks: [changes]
      redundant: true
      proof:
        run: pgrep -lf [C]lusterNode || pgrep -lf [c]atalina || echo stopped
        look_for: stopped
        output: agent.processes
    causes:
      effect: true
      seen_directly: true
      ruled_out_by: [api.http]
    explains:
      - checks: [api.http]
        join: server
        because: The API server is not running.
      - checks: [nsdb.zookeeper.session]
        join: same
        because: A stopped API server has no session.
      - checks: [overlay.vtep.connected]
        join: all
        because: The cluster keeps the connections to hardware VTEPs.
        when: [{effect: state, in: [disconnected]}]

  - id: api.config.files
    asserts: The API server's configuration file exists.
    guide: [G54]
    groups: [api]
    subjects: facts.files.needed
    subject: {kind: file, name: name}
    none_reason: no API files are needed here
    where: service == 'api'
    skip_when: not exists and facts.api.running
    skip_reason: the server is running with a configuration from another location
    fails_when: not exists
    keeps: [name]
    message: "{host} has neither /etc/midonet/midonet.conf (5.x) nor /usr/share/midonet-api/WEB-INF/web.xml (earlier versions)"
    remedy: Restore the file on {host} from a backup, or reinstall midonet-cluster (midonet-api before 5.0), then start the server.
    unknown_reason: a configuration directory is not readable
    report:
      label: missing API files
      proof:
        run: ls -lL /etc/midonet/midonet.conf /usr/share/midonet-api/WEB-INF/web.xml 2>&- | grep . || echo missing
        look_for: a missing or unreadable file
    explains:
      - checks: [api.process]
        join: same
        because: The server does not start without its configuration.

  - id: api.http
    asserts: The API responds to requests.
    guide: [G50]
    groups: [api]
    subjects: facts.api
    subject: {kind: server}
    # A working server returns 401 to a client without a token.
    fails_when: >-
      not answers or http_status >= 500 or http_status == 404 or (known(reads_database) and not reads_database)
      or (http_status == 200 and not http_json)
    # If only an anonymous request from elsewhere got a response, the result is unknown.
    warns_when: (answers and known(probe_failure) and reads_database) or http_status not in [200, 401]
    log: api
    keeps: [running]
    message:
      - when: &only_the_probe_failed answers and not known(http_status)
        text: could not query the API on {host}, because {probe_failure}; it does serve clients
      - the API on {host} {trouble}
    remedy:
      - when: *only_the_probe_failed
        text: Leave the server running. If this recurs, look on {host} for a firewall rule on lo, a port that differs from its settings, or long pauses.
      - when: not running
        text: Start the API server on {host}.
      - when: not answers and any(one.program in ['cluster', 'tomcat'] and one.age_s < 120 for one in facts.processes)
        text: The API on {host} has only just started. Run again in two minutes; if it keeps restarting, read its log.
      - when: http_status == 404
        text: >-
          The server responds, but has not deployed the API. Find the reason in the API log on {host} (/var/log/midonet-cluster, or catalina.out before
          5.0).
      - when: facts.nsdb.zookeeper_sessions < 1
        text: >-
          Read the API log on {host} (/var/log/midonet-cluster, or catalina.out before 5.0). It has no connection to ZooKeeper: restart it once
          ZooKeeper is serving and reachable.
      - Read the API log on {host} (/var/log/midonet-cluster, or catalina.out before 5.0).
    report:
      label: API errors
      needed_for: [changes]
      redundant: true
      proof:
        run: curl -sSi -m 10 localhost:8181/midonet-api/ || curl -sSi -m 10 localhost:8080/midonet-api/
        look_for: no response, or a status of 500 or more
        output: api.http
        line: '^HTTP/\S+ [45]|^curl:'
    causes:
      effect: true
      needs_network: true
    explains:
      - checks: [api.auth]
        join: same
        because: The API returns errors, including for logins.
      # Seen on Tomcat without its web application, and on the API of 2015.06 without ZooKeeper.
      - checks: [nsdb.zookeeper.session]
        join: same
        because: An API that has not started, or cannot read its database, holds no session.

  - id: api.same_cloud
    asserts: The API knows the agents of the inventory.
    subjects: fleet.api_servers
    subject: {kind: server}
    none_reason: the run has no API host
    skip_when: agents < 2
    skip_reason: fewer than two agents are running
    fails_when: known_agents == 0
    # A login is optional. Without one, the API's session shows whose database it reads, though not under which root.
    unknown_when: not known(known_agents) and uses_our_zookeeper
    message:
      - when: not known(known_agents)
        text: "{reason}"
      - when: listed_hosts == 0
        text: "the API on {host} lists no hosts, although {agents} agents are running: it reads another or an empty NSDB"
      - "the API on {host} knows none of the {agents} running agents, but lists {listed_hosts} other hosts: it belongs to another cloud"
    remedy: >-
      Check that {host} belongs in this inventory, and that api_url in its ~/.midonetrc is this cloud's. Then compare its ZooKeeper servers and root
      key (/etc/midonet/midonet.conf, or web.xml before 5.0) with those of the agents.
    unknown_reason: no agent reported its ID
    report:
      label: API of another cloud
      breaks: [changes]
      proof: {run: midonet-cli -e list host, output: topology.rest, section: /hosts}
    causes:
      circumstantial: true
    explains:
      - checks: [overlay.host.alive, overlay.zone.exists, overlay.zone.member, bgp.uplink.plugged, bgp.namespace, bgp.config,
                 bgp.routes.advertised, overlay.tunnel.destination, topology.port.bound, topology.router.state, topology.router.routes]
        join: all
        because: The hosts were compared with the database of another cloud.

  - id: api.writable
    asserts: The API is not in upgrade or read-only mode.
    groups: [api]
    subjects: facts.api
    subject: {kind: server}
    skip_when: known(answers) and not known(system_state)
    skip_reason: the API did not report its state
    fails_when: not system_state.writable
    warns_when: not system_state.active
    message:
      - when: not system_state.writable
        text: "the API on {host} is in read-only mode, in which new networks and ports cannot be made"
      - the API on {host} reports that an upgrade is under way
    remedy: If no upgrade is running, set /system_state back to ACTIVE and READWRITE through the REST API.
    report:
      label: API read-only
      breaks: [changes]
      proof: {output: topology.rest, section: /system_state, line: availability}

  - id: api.auth
    asserts: The API requires a login and accepts the configured client.
    guide: [G50]
    groups: [api]
    subjects: facts.api
    subject: {kind: server}
    skip_when: not answers or http_status == 404 or (not known(login) and not known(config.auth_provider) and not known(open))
    skip_reason: the API does not respond, or this host has no client credentials
    fails_when: known(login) and not login.accepted
    warns_when: open
    log: api
    unknown_reason: the API's response does not show whether a login is required or accepted
    keeps: [login.blamed]
    message:
      fail:
        - when: login.blamed == 'identity_service'
          text: login to the API on {host} fails because the API cannot reach Keystone
        - when: login.blamed == 'silence'
          text: login to the API on {host} times out, which happens when Keystone hangs
        # A broken Keystone can cause the same response, so a logged error takes precedence over the usual explanation.
        - when: login.blamed == 'credentials' and known(log.errors_last_hour) and log.errors_last_hour > 0
          text: Keystone rejects the login to the API on {host}
        - when: login.blamed == 'credentials'
          text: login to the API on {host} fails because Keystone rejects the user, password or project
        - when: login.blamed == 'own_credentials'
          text: login to the API on {host} fails because Keystone rejects the API's own service account
        - when: login.blamed == 'role'
          text: login to the API on {host} fails because the user does not have the admin role
        - when: login.blamed == 'token'
          text: login to the API on {host} fails because the token is invalid or has expired
        - login to the API on {host} fails with HTTP status {login.http_status}
        - login to the API on {host} fails
      warn: "the API on {host} is open to anyone: it requires no login"
    remedy:
      fail:
        - when: login.blamed == 'identity_service'
          text: Check that Keystone is running and reachable, and its address on {host} (`mn-conf get cluster.auth.keystone.host`, or web.xml before 5.0).
        - when: login.blamed == 'silence'
          text: Restart Keystone if it does not respond either. `mn-conf get cluster.auth.keystone.host` on {host} gives its address (web.xml before 5.0).
        - when: login.blamed == 'own_credentials'
          text: Correct the API's Keystone account on {host} (cluster.auth.keystone in mn-conf, or web.xml before 5.0).
        - when: login.blamed == 'token'
          text: Make sure all Keystone servers have the same time and Fernet keys, then try midonet-cli on {host} again.
        - when: login.blamed == 'role'
          text: Give the user the role set in cluster.auth.admin_role (lower case in mn-conf), or put another user in ~/.midonetrc on {host}.
        - when: login.blamed == 'credentials'
          text: Check username, password and project_id in ~/.midonetrc on {host}. If they are correct, read the logs of Keystone and the API.
        - Find the reason in the API log on {host} (/var/log/midonet-cluster, or catalina.out before 5.0).
      warn: >-
        Configure Keystone authentication on {host} (cluster.auth.provider_class in mn-conf, or web.xml before 5.0). Check first that Neutron has
        valid credentials.
    report:
      label: API login problems
      breaks: {changes: {login.blamed: [identity_service, silence, own_credentials, token]}}
      covered_by: [api.same_cloud]
      proof:
        module: midonet_facts -a gather_subset=api query=api.login
        look_for: a refused login, a failed connection to Keystone, or no response

  - id: api.neutron
    asserts: Neutron responds to requests.
    subjects: fleet.neutron_service
    subject: {kind: fleet}
    # Not a failure: a firewall in front of the controller looks the same as a stopped Neutron.
    unknown_when: outage != ''
    message:
      unknown: "{outage}"
    remedy:
      unknown: >-
        Try `openstack network list` where it usually works. If it fails, start neutron-server or read its log. If it works, let the controller
        reach Neutron, or raise midonet_host_deadline if it is slow.
    report:
      label: no response from Neutron
      needed_for: [changes]
      proof: {output: topology.neutron}

  - id: api.log.errors
    asserts: The API's log is free of recurring errors.
    guide: [G29]
    subjects: fleet.log_messages
    subject: {kind: server, name: name}
    none_reason: the run has no API host
    where: service == 'api'
    fails_when: weight == 'lost'
    warns_when: weight == 'unexplained'
    unknown_when: weight == 'lasting'
    info_when: weight == 'context' and age_s < limit('api_log_recent_s')
    keeps: [signature, other_host, exception, remedy, may_be_outage]
    message: ["{account}: {message}; {exception}", "{account}: {message}"]
    remedy:
      - "{remedy}"
      - >-
        Read /var/log/midonet-cluster or /var/log/tomcat7 on {host} from where the message first appears.
    unknown_reason: the log was not read
    report:
      note_clears: true
      stops_service: true
      label: API log errors
      covered_by: [api.http, api.writable, api.auth]
      breaks: {changes: {signature: [zookeeper_refuses, topology_lock_timeout, neutron_sync_failed]}}
      merges_healthy: true
      proof:
        # The dots skip the lines that only report a logging level, which end with it.
        run: grep -sh -e WARN... -e ERROR /var/log/midonet-cluster/m*.log /var/log/tomcat*/mido*.log | tail -n 20
        look_for: the same message, again and again
        output: api.log
        line: '{message}'
    causes:
      effect: true
      from_log: true
