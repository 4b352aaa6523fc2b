---
# What the underlay layer asks a host. One entry is one item of evidence; docs/architecture.md tells the fields.
commands:
  - id: underlay.system
    describes: Operating system, kernel release, host name, uptime, and the user that runs the commands.
    command: |
      uname -a
      hostname
      cat /proc/uptime
      echo "uid=$(id -u)"
      cat /etc/os-release /etc/redhat-release 2>/dev/null
    cap: 16384

  - id: underlay.ip_link
    describes: Every interface with flags, MTU, kind and counters.
    # The ip of busybox has no counters.
    command: ip -s -s -d link show || ip link show
    rounds: [1, 2]
    cap: 1048576

  - id: underlay.ip_addr
    describes: Every address with its prefix length.
    command: ip addr show
    cap: 524288

  - id: underlay.ip_route
    describes: The main IPv4 routing table, the policy rules, and the tables they refer to.
    # Very old hosts have no ip.
    command: |
      if command -v ip >/dev/null 2>&1
      then ip -4 route show
      else netstat -rn
      fi || exit
      section rules
      command -v ip >/dev/null 2>&1 || exit 0
      ip -4 rule show
      for table in $(ip -4 rule show 2>/dev/null | sed -n 's/.* lookup \([^ ]*\).*/\1/p' | sort -u); do
        case $table in
          local | main | default | \[*) ;;
          *)
            section "table $table"
            ip -4 route show table "$table" 2>/dev/null
            ;;
        esac
      done
    cap: 262144

  - id: underlay.ip_neigh
    describes: The neighbour table.
    command: ip -4 neigh show
    cap: 262144

  - id: underlay.filesystems
    describes: Space and inode usage of local file systems. Network file systems are skipped because they can hang.
    # busybox df has no -l, so name the local file systems instead.
    command: |
      places=-l
      text=$(df -l -P -k)
      if [ -z "$text" ]; then
        places=$(while read -r device mount type rest; do
          case $type in nfs* | cifs | smb* | fuse* | ceph | gluster* | 9p | afs | autofs | gfs* | ocfs*) continue ;; esac
          case $device:$type:$mount in
            *[][*?\\]*) ;;
            /*:*:* | *:tmpfs:* | *:overlay:*) printf '%s\n' "$mount" ;;
          esac
        done </proc/mounts)
        text=$(df -P -k $places)
      fi
      printf '%s\n' "$text"
      section inodes
      df -P -i $places
    lane: slow
    timeout: 5
    cap: 65536

  - id: underlay.kernel_modules
    describes: Loaded modules, and the file that would be loaded for openvswitch.
    groups: [compute, gateway]
    command: |
      cat /proc/modules
      section modinfo
      modinfo openvswitch
      section builtin
      grep -E '/(openvswitch|vxlan)\.ko' "/lib/modules/$(uname -r)/modules.builtin"
    cap: 131072

  - id: underlay.clock
    describes: The wall clock in seconds since the epoch, and the time zone.
    command: date '+%s %z %Z'
    priority: normal
    cap: 1024

  - id: underlay.time_daemon
    describes: Whether a time daemon has selected a source, and how far off the clock is.
    command: |
      answered=
      section chronyc
      command -v chronyc >/dev/null 2>&1 && chronyc -n tracking && answered=yes
      section chronyc_sources
      command -v chronyc >/dev/null 2>&1 && chronyc -n sources
      section ntpq
      # ntpq exits with 0 even if no daemon answers.
      command -v ntpq >/dev/null 2>&1 && ntpq -pn | grep '' && answered=yes
      section ntpctl
      command -v ntpctl >/dev/null 2>&1 && ntpctl -s status
      section running
      cat /proc/[0-9]*/comm 2>/dev/null | grep -x -E 'chronyd|ntpd|openntpd|phc2sys' | sort -u
      section timedatectl
      # It makes D-Bus start systemd-timedated, so it is the last resort.
      [ "$answered" ] || { command -v timedatectl >/dev/null 2>&1 && timedatectl status; }
    lane: slow
    timeout: 5
    cap: 16384

  - id: underlay.firewall
    describes: Firewall rules and counters. Tables are only listed if their modules are loaded, because listing would load them.
    command: |
      asked=
      if [ -e /proc/net/ip_tables_names ] && [ ! -r /proc/net/ip_tables_names ]; then
        asked=yes
        echo 'only root can list the loaded iptables tables' >&2
      elif grep -q . /proc/net/ip_tables_names 2>/dev/null; then
        asked=yes
        if command -v iptables-legacy-save >/dev/null 2>&1
        then iptables-legacy-save -c
        elif ! is_loaded nf_tables && readlink -f "$(command -v iptables)" | grep -q nft
        then echo 'legacy iptables tables are loaded, but iptables-legacy-save is not installed' >&2
        elif command -v iptables-save >/dev/null 2>&1
        then iptables-save -c
        elif grep -qx filter /proc/net/ip_tables_names
        then iptables -t filter -L -n -v -x
        else asked=
        fi
      fi
      # Even -V loads a module.
      case $(is_loaded nf_tables && iptables -V 2>/dev/null) in
        *nf_tables*)
          asked=yes
          # Without tables it prints nothing, and so it does for who is not root; the exit code tells.
          tables=$(iptables-save -c) && printf '%s\n' "${tables:-# table filter is not loaded}"
          ;;
      esac
      [ "$asked" ] || echo '# table filter is not loaded'
      section nft
      if ! is_loaded nf_tables
      then echo '# nf_tables is not loaded'
      elif command -v nft >/dev/null 2>&1
      then nft list ruleset && echo '# these are all rules'
      fi
    cap: 1048576

  - id: underlay.firewalld
    describes: The firewalld configuration, if installed. The resulting rules are in underlay.firewall.
    cost: heavy
    command: |
      if command -v firewall-cmd >/dev/null; then firewall-cmd --list-all-zones; fi
    lane: slow
    timeout: 10
    cap: 131072

  - id: underlay.sockets
    describes: Listening sockets and their owners, including those in BGP namespaces.
    command: |
      keep_ss_passive
      if command -v ss >/dev/null 2>&1
      then ss -tulpn
      else netstat -tulpen
      fi
      [ "$(id -u)" = 0 ] || echo 'only root can see which processes own sockets' >&2
      for namespace in $(bgp_namespaces); do
        section "$namespace"
        if command -v ss >/dev/null 2>&1
        then ip netns exec "$namespace" ss -tulpn
        else ip netns exec "$namespace" netstat -tulpen
        fi
      done
    cap: 524288

  - id: underlay.resources
    describes: Memory, tracked connections, network sysctls and bonds, and swap usage per process.
    command: |
      grep -s -H . /proc/meminfo /proc/sys/net/netfilter/nf_conntrack_count /proc/sys/net/netfilter/nf_conntrack_max \
        /proc/sys/net/ipv4/ip_forward /proc/sys/net/ipv4/conf/*/rp_filter \
        /proc/sys/net/ipv4/conf/all/arp_ignore /proc/sys/net/ipv4/conf/all/arp_filter /proc/sys/net/ipv4/neigh/default/gc_thresh3 \
        /proc/sys/net/ipv4/icmp_echo_ignore_all /proc/sys/net/ipv4/ip_default_ttl /proc/sys/net/ipv4/ip_no_pmtu_disc \
        /proc/sys/net/ipv4/ip_local_port_range /proc/sys/net/ipv4/ipfrag_high_thresh /proc/sys/net/ipv4/tcp_tw_recycle \
        /proc/sys/net/core/netdev_max_backlog /proc/sys/net/core/somaxconn /proc/sys/net/core/rmem_max
      section swapped
      [ -r /proc/1/stat ] || echo 'processes of other users are hidden (hidepid)' >&2
      grep -s -H '^VmSwap:.*[1-9]' /proc/[0-9]*/status
      for bond in /proc/net/bonding/*; do
        [ -r "$bond" ] || continue
        section "bond ${bond##*/}"
        cat "$bond"
      done
    cap: 524288

  - id: underlay.link_settings
    describes: Speed, driver and offloads of the physical interfaces.
    command: |
      command -v ethtool >/dev/null 2>&1 || { echo 'command not found: ethtool' >&2; exit 127; }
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

  - id: underlay.security
    describes: SELinux and AppArmor status and recent denials.
    command: |
      date '+%s %Y-%m-%d %H:%M:%S %z'
      section selinux
      if [ -r /sys/fs/selinux/enforce ] || [ -r /selinux/enforce ]; then
        cat "$(first_file /sys/fs/selinux/enforce /selinux/enforce)"
        echo
      else echo Disabled
      fi
      section apparmor
      if [ -r /sys/module/apparmor/parameters/enabled ]
      then cat /sys/module/apparmor/parameters/enabled /sys/kernel/security/apparmor/profiles
      else echo N
      fi
      section audit
      # To ordinary users even the directory is closed.
      if [ -d /var/log/audit ] && [ ! -x /var/log/audit ]; then echo '/var/log/audit: Permission denied' >&2; fi
      [ ! -r /var/log/audit/audit.log ] ||
        tail -c 2000000 /var/log/audit/audit.log | grep -E 'type=AVC|apparmor="(DENIED|ALLOWED)"' | tail -n 200
    lane: slow
    timeout: 5
    cap: 262144

  - id: underlay.kernel_log
    describes: Kernel messages that indicate problems, newest last, with the current time and uptime.
    command: |
      date '+%s %Y-%m-%d %H:%M:%S %z'
      cat /proc/uptime
      dmesg | grep -i -E \
        -e 'out of memory|watchdog|blocked for|lockup|stall|BUG:|kernel BUG|Oops|fault|panic|Hardware Error|Machine check|EDAC' \
        -e 'Unit Hang|tx.timeout|unsupported .*module|allocation failure|file-max|error|failed|heat|throttl|reset adapter|duplicate|own address|csum' \
        -e 'table full|overflow|flooding|[ :]link |read-only|XFS.*corruption|unstable|openvswitch|apparmor=|avc:|MD5 Hash' |
        tail -n 400
    lane: slow
    timeout: 5
    cap: 131072

  - id: underlay.names
    describes: Lookups of the host's own name and of the servers in the agent's configuration.
    command: |
      section "$(uname -n)"
      getent hosts "$(uname -n)"
      pattern='s/^[[:space:]]*(zookeeper_hosts|servers)[[:space:]]*[=:][[:space:]]*"?([^"]*)"?.*/\2/p'
      for name in $(sed -n -E "$pattern" /etc/midolman/midolman.conf /etc/midonet/midonet.conf 2>/dev/null | tr ',' '\n' |
        sed 's/:[0-9]*$//; s/[[:space:]]//g' | grep -E '^[A-Za-z][A-Za-z0-9._-]*$' | sort -u); do
        section "$name"
        getent hosts "$name"
      done
    lane: slow
    timeout: 5
    cap: 16384

  - id: underlay.ping
    # Twenty, so that the loss of one in twenty shows; an ordinary user may not send them faster.
    describes: Twenty small pings from the tunnel address to each tunnel peer. Local peers that don't answer are also probed with ARP.
    groups: [compute, gateway]
    rounds: [2]
    needs: [tunnel_address, tunnel_peers]
    command: |
      keep_ping_passive
      for peer in $tunnel_peers; do
        probe "$peer" ping -n -q -c 20 -i 0.2 -W 1 -I "$tunnel_address" "$peer" || {
          link=$(ip -4 route get "$peer" | sed -n '/ via /!s/.* dev \([^ ]*\).*/\1/p')
          [ -z "$link" ] || ! command -v arping >/dev/null || probe "$peer arping" arping -c 2 -w 2 -I "$link" "$peer"
        } &
      done
      wait
    lane: slow
    priority: normal
    timeout: 15
    cap: 65536

  - id: underlay.ping_full_size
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

  - id: underlay.ping_servers
    describes: >-
      Twenty full-size pings to some ZooKeeper, Cassandra and API servers, followed by small ones if none is answered.
    rounds: [2]
    needs: [server_addresses, server_payload]
    command: |
      keep_ping_passive
      for peer in $server_addresses; do
        {
          probe "$peer" ping -n -q -M do -s "$server_payload" -c 20 -i 0.2 -W 1 "$peer" ||
            probe "$peer small" ping -n -q -c 20 -i 0.2 -W 1 "$peer"
        } &
      done
      wait
    priority: normal
    timeout: 15
    cap: 65536

  # After the pings, so that the second sample counts what the host dropped of them.
  - id: underlay.activity
    describes: CPU, network stack and carrier change counters, sampled twice.
    command: |
      grep -s -H -E '^(cpu|btime|procs_|Ip:|Udp:|TcpExt:|[0-9])' /proc/stat /proc/net/snmp /proc/net/netstat \
        /sys/class/net/*/carrier_changes
    rounds: [1, 2]
    cap: 524288
