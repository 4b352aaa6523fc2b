---
# These run only in a connectivity test (docs/tasks/test-tunnels.md), in this order. Whatever creates something arms its own undo on the
# host first. The test sets their timeouts, from midonet_host_deadline and the number of hosts.
commands:
  - id: connectivity.create
    label: the creation of the test network
    describes: Removes what expired tests have left, then creates a router, two bridges, a filter and two bound ports for each agent.
    groups: [api]
    effect: changes
    needs: [test_run, test_lifetime, test_external_port, test_hosts]
    script: create.sh
    priority: normal
    cap: 4194304
    redact: table

  - id: connectivity.start
    label: the connectivity test
    describes: Starts a network namespace with a veth for each test port, tries ARP and DHCP from there, and listens for test packets on uplinks.
    groups: [compute, gateway]
    effect: changes
    needs: [test_run, test_lifetime, test_patience, test_endpoints, test_uplinks, test_target]
    script: start.sh
    priority: normal
    redact: table

  - id: connectivity.probe
    label: the sending of test packets
    describes: Sends pings, TCP and UDP from the host's endpoint to those of its peers, and to midonet_external_target.
    groups: [compute, gateway]
    effect: changes
    needs: [test_run, test_patience, test_peers, test_target]
    command: |
      find_python && cd "/var/run/midonet-undo.$test_run.endpoints" || exit
      printf %s "$(include probe.py)" >probe.py || exit
      ulimit -n 4096 2>/dev/null
      "$python" -E -S probe.py peers "$test_patience" $test_peers || exit
      [ ! -s x.pid ] || "$python" -E -S probe.py outside "$test_patience" "$test_target"
    priority: normal
    cap: 524288
    redact: table

  - id: connectivity.watch
    label: the watch of the tunnels
    describes: "Only in a watch: once a second, a small and a full-size datagram to each peer's endpoint."
    groups: [compute, gateway]
    effect: changes
    rounds: [3]
    needs: [test_run, test_watched, watch_seconds]
    command: |
      find_python && cd "/var/run/midonet-undo.$test_run.endpoints" || exit
      "$python" -E -S probe.py watch "$watch_seconds" $test_watched
    lane: slow
    priority: normal
    timeout: 35
    cap: 131072
    redact: table

  - id: connectivity.stop
    label: the list of test packets that arrived
    describes: Prints which test packets have arrived, and ends the host's endpoints.
    groups: [compute, gateway]
    effect: changes
    needs: [test_run]
    command: |
      cd "/var/run/midonet-undo.$test_run.endpoints" || exit
      touch b.seen uplinks.seen
      awk "$(include tags_by_sender.awk)" b.seen uplinks.seen
      # An endpoint that died has missed packets that did arrive.
      kill -0 "$(cat a.pid)" && kill -0 "$(cat b.pid)" && echo listened
      sh undo
    priority: normal
    cap: 2097152
    redact: table

  - id: connectivity.remove
    label: the removal of the test network
    describes: Deletes the test's objects from MidoNet.
    groups: [api]
    effect: changes
    needs: [test_run]
    command: |
      directory=/var/run/midonet-undo.$test_run.topology
      [ ! -d "$directory" ] || sh "$directory/undo"
    priority: normal
    redact: table
