---
# The commands of the underlay layer. docs/internals/extending.md describes the fields.
commands:
  - id: underlay.system
    label: the system information
    describes: Operating system, kernel release, host name, uptime, and the user that runs the commands.
    command: |
      uname -a
      hostname
      cat /proc/uptime
      echo "uid=$(id -u)"
      cat /etc/os-release /etc/redhat-release 2>/dev/null
    cap: 16384
    redact: table

  - id: underlay.ip_link
    label: the interface list
    describes: Every interface with flags, MTU, kind and counters.
    # The ip of busybox has no counters.
    command: ip -s -s -d link show || ip link show
    rounds: [1, 2]
    cap: 1048576
    redact: table

  - id: underlay.ip_addr
    label: the address list
    describes: Every address with its prefix length.
    command: ip addr show
    cap: 524288
    redact: table

  - id: underlay.ip_route
    label: the routing table
    describes: The main IPv4 routing table, the policy rules, and the tables they refer to.
    script: ip_route.sh
    cap: 262144
    redact: table

  - id: underlay.ip_neigh
    label: the neighbour table
    describes: The neighbour table, with the NOARP entries that ip hides by default.
    command: ip -4 neigh show && ip -4 neigh show nud noarp
    cap: 262144
    redact: table

  - id: underlay.filesystems
    label: the disk usage
    describes: Space and inode usage of local file systems. Network file systems are skipped because they can hang.
    script: filesystems.sh
    lane: slow
    timeout: 5
    cap: 65536
    redact: mounts

  - id: underlay.kernel_modules
    label: the list of kernel modules
    describes: Loaded modules, and the file that would be loaded for openvswitch.
    groups: [compute, gateway]
    command: |
      cat /proc/modules
      section modinfo
      modinfo openvswitch
      section builtin
      grep -E '/(openvswitch|vxlan|cls_[a-z0-9]*)\.ko' "/lib/modules/$(uname -r)/modules.builtin"
    cap: 131072
    only_for: [underlay]
    redact: table

  - id: underlay.clock
    label: the current time
    describes: The wall clock in seconds since the epoch, and the time zone.
    command: date '+%s %z %Z'
    priority: normal
    cap: 1024
    redact: table

  - id: underlay.time_daemon
    label: the query of the time daemon
    describes: Whether a time daemon has selected a source, and how far off the clock is.
    script: time_daemon.sh
    lane: slow
    timeout: 5
    cap: 16384
    only_for: [underlay]
    redact: table

  - id: underlay.firewalld
    label: firewalld's configuration
    describes: The firewalld configuration, if installed. The resulting rules are in underlay.firewall.
    cost: heavy
    command: |
      if command -v firewall-cmd >/dev/null; then firewall-cmd --list-all-zones; fi
    lane: slow
    timeout: 10
    cap: 131072
    redact: table

  - id: underlay.ipsec
    label: the list of IPsec policies
    describes: IPsec policies, if the kernel has any. The security associations, which hold the keys, are not listed.
    groups: [compute, gateway]
    command: |
      ! is_loaded xfrm_user || ip xfrm policy list 2>/dev/null
      true
    cap: 262144
    only_for: [underlay]
    redact: table
    example: ""

  - id: underlay.sockets
    label: the socket list
    describes: Listening sockets and their owners, including those in BGP namespaces.
    script: sockets.sh
    cap: 524288
    redact: table

  - id: underlay.resources
    label: the sample of memory and sysctls
    describes: Memory, tracked connections, network sysctls, proxy ARP and bonds, and swap usage per process.
    script: resources.sh
    cap: 524288
    redact: table

  - id: underlay.link_settings
    label: the ethtool query
    describes: Speed, driver and offloads of the physical interfaces.
    command: |
      command -v ethtool >/dev/null 2>&1 || not_installed ethtool || exit
      for link in /sys/class/net/*/device; do
        [ -e "$link" ] || continue
        link=${link%/device}
        ethtool "${link##*/}"
        ethtool -i "${link##*/}"
        ethtool -k "${link##*/}"
      done
    lane: slow
    timeout: 5
    cap: 262144
    only_for: [underlay, overlay, bgp, topology, vm]
    redact: table

  - id: underlay.security
    label: the SELinux and AppArmor status
    describes: SELinux and AppArmor status and recent denials.
    script: security.sh
    lane: slow
    timeout: 5
    cap: 262144
    only_for: [underlay]
    redact: denials

  - id: underlay.kernel_log
    label: the kernel log
    describes: Kernel messages that indicate problems, newest last, with the current time and uptime.
    command: |
      date '+%s %Y-%m-%d %H:%M:%S %z'
      cat /proc/uptime
      # Whatever is logged as an error or worse (levels 0 to 3), and lesser messages by their words.
      dmesg -r | grep -i -E \
        -e '^<[0-3]>' \
        -e 'out of memory|watchdog|blocked for|lockup|stall|BUG:|kernel BUG|Oops|fault|panic|Hardware Error|Machine check|EDAC' \
        -e 'CONSTRAINT_MEMCG.*task_memcg=/system[.]slice/[^,/]*[.]service|traps: ' \
        -e 'Unit Hang|tx.timeout|unsupported .*module|allocation failure|file-max|error|failed|heat|throttl|reset adapter|duplicate|own address|csum' \
        -e 'table full|overflow|flooding|[ :]link |read-only|XFS.*(corruption|shutdown)|unstable|openvswitch|apparmor=|avc:|MD5 Hash' |
        tail -n 400 | sed 's/^<[0-9]*>//'
    lane: slow
    timeout: 5
    cap: 131072
    only_for: [underlay, overlay, bgp]
    redact: kernel_log

  - id: underlay.names
    label: the name lookup
    describes: Lookups of the host's own name and of the servers in the agent's configuration and in zoo.cfg.
    script: names.sh
    lane: slow
    timeout: 5
    cap: 16384
    redact: table

  - id: underlay.ping
    label: the ping to tunnel peers
    # Twenty, so that the loss of one in twenty shows.
    describes: >-
      Twenty small pings from the tunnel address to each tunnel peer, or sixty in a zone of more than 30 hosts. A peer that doesn't answer is
      pinged by three more processes, which bonds and ECMP may hash to other paths, and is probed with ARP if it is local.
    groups: [compute, gateway]
    rounds: [2]
    needs: [tunnel_address, tunnel_peers]
    script: ping.sh
    lane: slow
    priority: normal
    timeout: 15
    cap: 65536
    only_for: [underlay]
    redact: table

  - id: underlay.ping_full_size
    label: the full-size ping to tunnel peers
    describes: >-
      Full-size pings with the don't-fragment bit to each tunnel peer. Paths to peers that don't answer are traced hop by hop.
    groups: [compute, gateway]
    rounds: [2]
    needs: [tunnel_address, tunnel_peers, tunnel_payload]
    command: |
      keep_ping_passive
      for peer in $tunnel_peers; do
        probe "$peer" ping -n -M do -s "$tunnel_payload" -c 2 -i 0.2 -W 1 -I "$tunnel_address" "$peer" || {
          ! command -v tracepath >/dev/null ||
            probe "$peer tracepath" c_guarded 8 tracepath -n -m 8 -l $((tunnel_payload + 28)) "$peer"
        } &
      done
      wait
    lane: slow
    priority: normal
    timeout: 15
    cap: 65536
    only_for: [underlay]
    redact: table

  - id: underlay.ping_servers
    label: the ping to servers
    describes: >-
      Twenty full-size pings to some ZooKeeper, Cassandra and API servers, followed by small ones if none is answered.
    rounds: [2]
    needs: [server_addresses, server_payload]
    command: |
      keep_ping_passive
      choose_ping_interval
      for peer in $server_addresses; do
        {
          probe "$peer" ping -n -q -M do -s "$server_payload" -c 20 -i "$ping_interval" -W 1 "$peer" ||
            probe "$peer small" ping -n -q -c 20 -i "$ping_interval" -W 1 "$peer"
        } &
      done
      wait
    priority: normal
    timeout: 15
    cap: 65536
    only_for: [underlay]
    redact: table

  # After the pings to servers, which take as long as those of the peers, so that the second sample has counted the run's own pings.
  - id: underlay.firewall
    label: the firewall listing
    describes: Firewall rules and counters. Tables are only listed if their modules are loaded, because listing would load them.
    script: firewall.sh
    rounds: [1, 2]
    cap: 1048576
    redact: firewall

  - id: underlay.path_listener
    label: the preparation of the path probes
    describes: >-
      In a routed underlay, starts a process that counts the path probes of a few peers. It writes no file, and ends when they have finished,
      or within minutes.
    groups: [compute, gateway]
    needs: [test_lifetime, probe_zones]
    command: |
      # The collector ends all processes that have this variable.
      unset MIDONET_COLLECTOR
      [ "$(id -u)" = 0 ] && find_python 2>/dev/null || exit 0
      run_python "$(include probe_paths.py)" "listen $test_lifetime $probe_zones"
    priority: normal
    cap: 4096
    only_for: [underlay]
    redact: table

  - id: underlay.path_probes
    label: the probing of the paths
    describes: >-
      In a routed underlay, sends small and full-size datagrams from 32 source ports to the tunnel port of up to four peers, which discard
      them. With GRE or a kernel before 4.9, they go to udp/6699. Flows that lose some are repeated and traced. Needs Python and root.
    groups: [compute, gateway]
    needs: [test_lifetime, probe_slow_packets, probe_zones]
    command: |
      if [ "$(id -u)" = 0 ] && find_python 2>/dev/null; then
        run_python "$(include probe_paths.py)" "send $test_lifetime $probe_slow_packets $probe_zones"
      else
        echo "not sent"
      fi
    priority: normal
    timeout: 30
    cap: 16384
    only_for: [underlay]
    redact: table

  - id: underlay.watch
    label: the watch
    describes: >-
      Only in a watch: once a second, a ping to each peer and server, the carrier of the links in use, the state of MidoNet's processes,
      ZooKeeper's response to "srvr", and the connections to ZooKeeper and BGP peers.
    rounds: [3]
    needs: [watch_seconds, watch_groups, watch_address, watch_peers, watch_servers, watch_links, watch_zookeeper_ports]
    script: watch.sh
    priority: normal
    timeout: 35
    cap: 131072
    redact: table
    example: |
      start 1798269518.154731005
      ping 172.16.2.42 1 2015 20 up
      links - 1 2018 20  eth1=1/2 eth2=1/2
      bgp - 5 2027 20  203.0.113.2=44282
      sessions - 5 2037 20  172.16.1.11=46786
      process midolman 15 2043 20 up

  # After the pings, so that the second sample counts what the host dropped of them.
  - id: underlay.activity
    label: the sample of CPU and network counters
    describes: CPU, network stack and carrier change counters, sampled twice.
    command: |
      grep -s -H -E '^(cpu|btime|procs_|Ip:|Udp:|TcpExt:|Xfrm|[0-9])' /proc/stat /proc/net/snmp /proc/net/netstat /proc/net/xfrm_stat \
        /sys/class/net/*/carrier_changes /sys/class/net/*/bonding_slave/link_failure_count
    rounds: [1, 2]
    cap: 524288
    only_for: [underlay, bgp]
    redact: table

  - id: underlay.queues
    label: the sample of queue counters
    describes: Packets that the queueing disciplines and the classes of htb have sent and dropped, sampled twice.
    groups: [compute, gateway]
    command: |
      command -v tc >/dev/null || not_installed tc || exit
      tc -s qdisc show | grep -E '^qdisc|^ Sent'
      for link in $(tc qdisc show | sed -n 's/^qdisc htb [^ ]* dev \([^ ]*\) root.*/\1/p'); do
        section "$link"
        tc -s class show dev "$link" | grep -A 1 '^class htb' | grep -v '^--'
      done
      true
    rounds: [1, 2]
    cap: 524288
    only_for: [underlay]
    redact: table
    example: |
      qdisc noqueue 0: dev lo root refcnt 2
       Sent 0 bytes 0 pkt (dropped 0, overlimits 0 requeues 0)

  - id: underlay.filters
    label: the list of tc filters
    describes: The filters of the queueing disciplines that somebody has added.
    groups: [compute, gateway]
    command: |
      command -v tc >/dev/null || not_installed tc || exit
      tc qdisc show | while read -r _ kind handle _ link parent _; do
        case $kind:$handle$parent in
          *:0:*) ;;
          ingress:*) section "$link ingress"; tc -s filter show dev "$link" parent ffff: ;;
          clsact:*) for hook in ingress egress; do section "$link $hook"; tc -s filter show dev "$link" "$hook"; done ;;
          *:root) section "$link root"; tc -s filter show dev "$link" ;;
        esac
      done
      true
    lane: slow
    timeout: 10
    cap: 524288
    only_for: [underlay]
    redact: table
    example: ""
