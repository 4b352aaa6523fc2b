---
# The commands that query a gateway's BGP daemons. The agent's have a network namespace each; where it made none, the host's own FRR or
# Quagga is queried, by VRF.
commands:
  - id: bgp.namespaces
    label: the list of BGP namespaces
    describes: The host's namespaces, and the processes in each BGP namespace (or VRF, on hosts without an agent).
    groups: [gateway]
    command: |
      in_service agent ip netns list
      [ "$(id -u)" = 0 ] || echo 'only root can list the processes in a namespace' >&2
      for router in $(bgp_routers); do
        section "$router"
        for pid in $(bgp_pids "$router"); do
          printf '%s %s\n' "$pid" "$(tr '\000\n' '  ' < "/proc/$pid/cmdline")"
        done
      done
    cap: 65536
    redact: programs

  - id: bgp.links
    label: the BGP namespaces' interface list
    describes: Interfaces inside each namespace.
    groups: [gateway]
    command: |
      for namespace in $(bgp_namespaces); do
        section "$namespace"
        in_service agent ip netns exec "$namespace" ip -s -s -d link show
      done
    cap: 262144
    redact: table

  - id: bgp.addresses
    label: the BGP namespaces' address list
    describes: Addresses inside each namespace.
    groups: [gateway]
    command: |
      for namespace in $(bgp_namespaces); do
        section "$namespace"
        in_service agent ip netns exec "$namespace" ip addr show
      done
    cap: 262144
    redact: table

  - id: bgp.neighbours
    label: the BGP namespaces' neighbour table
    describes: The neighbour table inside each namespace.
    groups: [gateway]
    command: |
      for namespace in $(bgp_namespaces); do
        section "$namespace"
        in_service agent ip netns exec "$namespace" ip -4 neigh show
      done
    cap: 65536
    redact: table

  - id: bgp.summary
    label: the BGP summary
    describes: Every BGP session with its state and the prefixes received.
    groups: [gateway]
    command: |
      for router in $(bgp_routers); do
        section "$router"
        bgp_shell "$router" 'show ip bgp summary'
      done
    lane: slow
    timeout: 10
    cap: 262144
    redact: table

  - id: bgp.config
    label: the running BGP configuration
    describes: The running configuration of each BGP daemon.
    groups: [gateway]
    command: |
      for router in $(bgp_routers); do
        section "$router"
        bgp_shell "$router" 'show running-config'
      done
    lane: slow
    timeout: 10
    cap: 262144
    redact: routing
    scrub: [quagga_secrets]

  - id: bgp.sessions
    label: the list of BGP neighbours
    describes: Every BGP session in detail, with its timers, queues and last reset.
    groups: [gateway]
    script: sessions.sh
    lane: slow
    timeout: 10
    cap: 262144
    redact: bgp_sessions

  - id: bgp.routes
    label: the BGP table
    describes: The BGP table. For a long table, only the start (with the default route), locally originated networks and the total.
    groups: [gateway]
    script: routes.sh
    lane: slow
    timeout: 15
    cap: 262144
    redact: table

  - id: bgp.paths
    label: the list of BGP paths
    describes: The paths to one network, from a BGP table of any size.
    groups: [gateway]
    rounds: [2]
    needs: [bgp_prefix]
    script: paths.sh
    lane: slow
    timeout: 15
    cap: 65536
    redact: table

  - id: bgp.zebra
    label: the routing daemon's table
    describes: The routing software version and the first thousand lines of its routing table.
    groups: [gateway]
    cost: heavy
    command: |
      for router in $(bgp_routers); do
        section "$router"
        bgp_shell "$router" 'show version'
        section "routes of $router"
        bgp_shell "$router" 'show ip route' | head -n 1000
      done
    lane: slow
    timeout: 15
    cap: 262144
    redact: table

  - id: bgp.log
    label: the BGP log
    describes: Errors and notifications from the BGP logs, newest last.
    groups: [gateway]
    command: |
      date '+%s %Y-%m-%d %H:%M:%S %z'
      find_service agent
      set -- "$service_root"/var/log/midolman/quagga.*/bgpd.log "$service_root"/var/log/quagga/bgpd*.log
      [ -n "$(bgp_namespaces)" ] || set -- "$@" /var/log/frr/*.log
      words='NOTIFICATION|MD5|MAXPFX|not properly setup|No AFI|[[]EC [0-9]'
      log_records 30000 "$words|[Ee]rror|[Ww]arning|[Ff]ail|[Cc]an(.t|not) |[Uu]nable|[Ii]nvalid|[Mm]alformed" "$@"
    lane: slow
    timeout: 8
    cap: 98304
    only_for: [bgp]
    redact: log
    scrub: [quagga_secrets]

  - id: bgp.files
    label: the routing daemons' startup configuration
    describes: The routing daemons' startup files.
    groups: [gateway]
    cost: heavy
    command: |
      for file in /etc/quagga/daemons /etc/quagga/debian.conf /etc/quagga/bgpd.conf /etc/quagga/zebra.conf /etc/frr/daemons; do
        [ -e "$file" ] || continue
        section "$file"
        cat "$file"
        echo
      done
    cap: 65536
    redact: routing
    scrub: [quagga_secrets]
