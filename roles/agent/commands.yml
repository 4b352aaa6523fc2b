---
# The commands that collect the state of a host's agent.
commands:
  - id: agent.processes
    label: the process list
    describes: MidoNet and related processes, with age and command line.
    command: >-
      [ -r /proc/1/stat ] || echo 'processes of other users are hidden (hidepid)' >&2;
      { ps -e -o pid= -o ppid= -o etime= -o args= 2>/dev/null ||
      ps -o pid,ppid,args | sed 's/^ *\([0-9]*\) *\([0-9]*\) */\1 \2 - /'; } | grep -v -F "$key" |
      grep -E -e '[m]idolman|[w]dog|[b]gpd|[q]emu|[Q]uorumPeerMain|[C]assandraDaemon|[C]lusterNode|[c]atalina|[o]vs-vswitchd'
      -e '[A]gentServicesNode|[n]eutron-openvswitch' |
      cut -c1-4000
    cap: 524288
    redact: processes
    scrub: [process_arguments]
    arguments: [zookeeper.sessionRequireClientSASLAuth, zookeeper.enforce.auth.enabled]

  - id: agent.packages
    label: the package list
    describes: Versions of the MidoNet packages.
    command: |
      if command -v dpkg-query >/dev/null 2>&1
      then dpkg-query -W -f '${Package} ${Version} ${db:Status-Abbrev}\n' 'midolman*' 'midonet*' 'python-midonetclient*'
      else rpm -qa --qf '%{NAME} %{VERSION}-%{RELEASE} installed\n' 'midolman*' 'midonet*' 'python-midonetclient*'
      fi
    cap: 16384
    redact: table

  - id: agent.config
    label: the agent's configuration
    describes: The agent's configuration, startup and logging files.
    groups: [compute, gateway, api]
    command: |
      for file in /etc/midolman/midolman.conf /etc/midonet/midonet.conf /etc/midolman/midolman-env.sh /etc/midolman/logback.xml; do
        case $file in /etc/midonet/*) find_service 'cluster agent' ;; *) find_service agent ;; esac
        [ -e "$service_root$file" ] || continue
        section "$file"
        cat "$service_root$file"
        echo
      done
    cap: 65536
    redact: config
    scrub: [config_secrets, process_arguments, xml_secrets]
    settings: [
      zookeeper_hosts, root_key, midolman_root_key, servers, max_flow_count, 'vxlan_*_udp_port', dhcp_mtu, MIDO_ZOOKEEPER_HOSTS,
      MAX_HEAP_SIZE, WATCHDOG_DISABLE, JMX_PORT, '*loggers.*'
    ]

  - id: agent.settings
    label: the query of the agent's settings
    describes: >-
      The effective settings from NSDB. Python reads them from ZooKeeper; only if that fails is mn-conf started. If the host ID file is
      missing, only the default template is read, because mn-conf would create the file.
    groups: [compute, gateway, api]
    script: settings.sh
    lane: slow
    timeout: 10
    cap: 65536
    redact: config
    scrub: [config_secrets]
    settings: ['*loggers.root', max_flow_count, 'vxlan_*_udp_port', dhcp_mtu, max_bgp_peer_routes, servers, nova_metadata_url,
               legacy_push_state, local_push_state, port]

  - id: agent.nova_connect
    label: the connection test to Nova
    describes: Whether Nova's metadata API accepts a connection from here. Only where the agent serves metadata.
    groups: [compute]
    rounds: [2]
    needs: [nova_server]
    command: connect "${nova_server%:*}" "${nova_server##*:}"
    lane: slow
    timeout: 5
    cap: 4096
    only_for: [agent, nsdb]
    redact: table

  - id: agent.files
    label: the list of MidoNet's files
    describes: Age, size and owner of the configuration and log files of MidoNet and its dependencies.
    script: files.sh
    cap: 32768
    redact: table

  - id: agent.host_id
    label: the host ID
    describes: The host's ID in NSDB.
    groups: [compute, gateway]
    command: |
      find_service agent
      cat "$(first_file "$service_root/etc/midonet_host_id.properties" "$service_root/etc/midolman/host_uuid.properties")"
    cap: 4096
    redact: config
    settings: [host_uuid]

  - id: agent.watchdog_log
    label: the watchdog log
    describes: The end of the watchdog log, and the current time.
    groups: [compute, gateway]
    command: |
      date '+%s %Y-%m-%d %H:%M:%S %z'
      find_service agent
      file=$service_root/var/log/midolman/upstart-stderr.log
      [ -f "$file" ] || { echo "cannot open $file: no such file, or it is not regular" >&2; exit 1; }
      last_write "$file"
      tail -c 60000 "$file" | tail -n 200
    cap: 65536
    redact: log

  - id: agent.log
    label: the agent log
    describes: Recent errors and warnings of the agent and its minions with short stack traces, plus start and NSDB events; newest last.
    groups: [compute, gateway]
    script: log.sh
    lane: slow
    timeout: 8
    cap: 196608
    redact: log
    scrub: [ini_secrets]

  - id: agent.metrics
    label: the agent's metrics log
    describes: The agent's latest packet and queue metrics, if it is configured to write them (5.x).
    groups: [compute, gateway]
    command: |
      date '+%s %Y-%m-%d %H:%M:%S %z'
      find_service agent
      file=$service_root/var/log/midolman/midolman.metrics.log
      [ -f "$file" ] || exit 0
      last_write "$file"
      tail -c 400000 "$file" |
        grep -E 'NetlinkMeter|packetsOnHold|packetQueue|acketsProcessed|packetsDropped' | cut -d, -f1-5 | tail -n 250
    cap: 65536
    only_for: [overlay, agent, bgp]
    redact: table

  - id: agent.tracers
    label: the list of tracers
    describes: Tracers left in the agent. Starts a JVM.
    groups: [compute, gateway]
    cost: heavy
    command: in_service agent mm-trace list
    lane: slow
    java: true
    timeout: 10
    cap: 65536
    redact: java_tool

  - id: agent.meters
    label: the list of meters
    describes: The agent's meters by device, port and tunnel (2015.01 and newer). Starts a JVM.
    groups: [compute, gateway]
    cost: heavy
    command: in_service agent mm-meter list
    lane: slow
    java: true
    timeout: 10
    cap: 262144
    redact: java_tool

  - id: agent.hosts
    label: mm-ctl's host list
    describes: All hosts in NSDB, as listed by an agent of 2015.03 or earlier. Starts a JVM.
    groups: [compute, gateway]
    cost: heavy
    command: |
      find_service agent
      [ -e "$service_root/usr/share/midolman/midolman.jar" ] || in_service agent mm-ctl --list-hosts
    lane: slow
    java: true
    timeout: 20
    cap: 4194304
    redact: java_tool
    example: ""  # mm-ctl lists no hosts in the generated fleets
