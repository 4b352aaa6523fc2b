---
# The many paths through a routed underlay, and the switches and links on them.
checks:
  - id: underlay.paths.delivery
    asserts: Datagrams to the tunnel port arrive on each of many paths through a routed underlay.
    subjects: fleet.probed_pairs
    subject: {kind: pair, name: to_address}
    suspects: {traffic: [tunnel]}
    skip_when: peer != '' and (not known(loss) or (loss != 'none' and standing != 'confirmed'))
    skip_reason: the peer got no probe, or their loss is not confirmed; the other checks of the paths say so
    fails_when: loss != 'none'
    keeps: [arrived, other_path_answered, loss_ratio, tolerable_loss_ratio]
    message:
      - when: loss == 'all'
        text: "no datagram gets through between {host} and {peer} on udp/{udp_port}, on any of {flows} flows"
      - when: loss == 'whole_flows'
        text: "{lossy_flows} of {flows} flows from {host} to {peer} lose all their packets, so some connections fail"
      - when: loss == 'large'
        text: "{lossy_flows} of {flows} flows from {host} to {peer} lose their {size_bytes}-byte packets, while small ones get through"
      - "flows from {host} to {peer} lose {loss_ratio:.0%} of their packets"
    remedy:
      - when: loss == 'all'
        text: Look for a lost route, or a rule that drops udp/{udp_port}, on {host}, on {peer} and on the switches between them.
      - when: loss == 'large'
        text: Find the interface between {host} and {peer} that does not pass {size_bytes} bytes, and raise its MTU.
      - Check the error counters of the cables and switch ports that the affected paths share.
    report:
      label: path probes lost
      caption: packets lost
      breaks: [tunnels]
      proof:
        run: &trace_the_flow traceroute -nU -p {udp_port} -s {from_address} --sport={source_port} -m 5 -q 1 {to_address}
        run_for: &by_loss
          loss:
            large: traceroute -FnU -p {udp_port} -s {from_address} --sport={source_port} -m 5 -q 1 {to_address} {size_bytes}
            scattered: &count_at_both_ends
              # Only the sender has the source address, so traceroute ends at once on the receiver.
              run: >-
                timeout 15 tcpdump -pni any -w /dev/null src {from_address} and udp src port {source_port} & sleep 3;
                seq 100 | xargs -I@ traceroute -nU -p {udp_port} -s {from_address} --sport={source_port} -f 64 -m 64 -q 10 -w 0.002
                {to_address} 1400 >/dev/null 2>&1; wait
              look_for: fewer packets captured on {receiver} than on {sender}, which sends 1000. Each bond or VLAN counts them once more
              hosts: [sender, receiver]
            # The peer never answers a trace, so one that is dropped by the last router looks like one that arrives.
            all: *count_at_both_ends
        look_for: &its_routers the routers of this very flow, up to where it is dropped. The peer itself never answers
        output: underlay.path_probes
        line: '^flow {to_address} port {source_port} '
      tunnel_map: {fail: lost, pass: pinged}
    causes:
      effect: true
      explained_like: [overlay.tunnel.delivery]
      needs_network: true
      per_path: {loss: [whole_flows, large]}
      shows_partition: {rank: 2, values: {status: [fail], arrived: [false]}}

  - id: underlay.paths.fabric
    asserts: No switch, link or uplink of a routed underlay loses the datagrams that cross it.
    subjects: fleet.fabric_parts
    subject: {kind: object, name: name}
    fails_when: loss != 'none' and standing == 'confirmed'
    warns_when: standing in ['passed', 'policed', 'filtered']
    unknown_when: standing != 'confirmed'
    keeps: [vm_ports, tolerable_loss_ratio]
    message:
      - when: standing == 'passed'
        text: "{name} lost path probes, but that has passed; a few seconds later, all arrived"
      - when: standing == 'policed'
        text: "a policer is likely in {name}: bursts of path probes to udp/{udp_port} are lost, while slow ones arrive"
      - when: standing == 'filtered'
        text: "a policer or filter is likely in {name}: path probes to udp/{udp_port} are lost, while the tunnels' own packets arrive"
      - when: standing == 'unconfirmed'
        text: "{name} lost path probes on {flows_ratio:.0%} of the flows, which neither a repetition nor other packets have confirmed or cleared"
      - when: standing == 'disputed'
        text: "{name} loses path probes, but the tunnels' counters show no loss, so a filter may drop only the probes"
      - when: standing == 'other_zone'
        text: "{name} loses path probes in the tunnel zone {tunnel_zone}, but no flow shows whether the hosts use that zone"
      - when: loss == 'all' and part == 'racks'
        text: "{name} is lost: in at least one direction, no datagram to udp/{udp_port} gets through"
      - when: loss == 'all'
        text: "{name} passes no datagram to udp/{udp_port}, so tunnels to other racks fail; that holds in at least one direction"
      - when: loss == 'whole_flows' and part in ['racks', 'rack', 'network']
        text: "{name} drops all packets of {flows_ratio:.0%} of the flows, so some connections fail; no single part stands out"
      - when: loss == 'whole_flows'
        text: "{name} drops all packets of some flows, so some connections fail; {flows} probed flows show it"
      - when: loss == 'large'
        text: "{name} drops {size_bytes}-byte packets, so some connections stall; small ones pass, as {flows} probed flows show"
      - when: flows_ratio >= 0.9
        text: "{name} loses {loss_ratio:.0%} of the packets on all paths; {flows} probed flows show it"
      - when: not known(tolerable_loss_ratio)
        text: "{name} loses {loss_ratio:.0%} of the packets of some flows, so some connections stall; {flows} probed flows show it"
      - "{name} loses {loss_ratio:.0%} of the packets of some flows, so some connections are slow; {flows} probed flows show it"
    remedy:
      - when: standing == 'passed'
        text: Look in the logs of the switches for a link or a route that changed during this run.
      - when: standing in ['policed', 'filtered']
        text: Check whether the switches or firewalls limit or filter udp/{udp_port}. The VMs need no change if their tunnels are exempt.
      - when: standing != 'confirmed'
        text: run `ansible-playbook midonet.diagnostics.connectivity`, which sends test packets through the tunnels themselves
      - when: loss == 'all' and part in ['racks', 'network']
        text: Look for a missing or discarding route, or a filter that drops udp/{udp_port}, on the routers between those racks.
      - when: loss == 'all'
        text: Check the routes and uplinks of {name}, and look for a filter there that drops udp/{udp_port}.
      - when: loss == 'large' and part in ['racks', 'rack', 'network']
        text: Find the link in {name} that does not pass {size_bytes} bytes, and raise its MTU at both ends.
      - when: loss == 'large'
        text: Raise the MTU of {name} to {size_bytes} or more, at both ends of each cable.
      - when: ends_at_leaf
        text: >-
          Check {name} for a filter that drops udp/{udp_port}, and the counters of its links to the spines, with each member of a port
          channel. The flows end before a spine answers, so their trace cannot name the link.
      - when: part in ['racks', 'rack', 'network']
        text: >-
          On {leaves}, compare the counters of packets, errors and queue drops of the links to the spines. A link or a spine that differs
          from the others is the likely fault.
      - when: loss == 'scattered'
        text: >-
          First read the counters of errors and queue drops on the ports of {name}. Errors point to a cable or a transceiver. Queue drops
          mean congestion, which needs more capacity or less load.
      - when: part == 'switch' and is_redundant
        text: >-
          Check the forwarding table and error counters of {name}, and look for a filter that drops udp/{udp_port}. If the other switches
          can carry its traffic, drain it meanwhile.
      - when: is_redundant
        text: Take {name} out of service, and check the cable and the counters at both ends. If it is a port channel, compare its members.
      - Check the forwarding table of {name}, and the counters of each link.
    report:
      label: faults in the fabric
      caption: packets lost
      needed_for: [tunnels]
      breaks: {tunnels: {}, outside: {has_gateway: [true]}}
      proof: {run: *trace_the_flow, run_for: *by_loss, look_for: *its_routers, hosts: [sender]}
      picture: fabric
    causes:
      other_hosts: hosts
      sums_up: underlay.paths.delivery
    explains:
      - checks: [underlay.paths.delivery, overlay.tunnel.delivery, overlay.tunnel.large, connectivity.tunnel.delivery, underlay.ping.peer,
                 underlay.ping.quality, underlay.ping.server, underlay.mtu.path, underlay.mtu.server]
        join: pair
        because: Some of the traffic between the two hosts crosses it.
      - checks: [nsdb.zookeeper.connect, nsdb.cassandra.connect]
        join: pair
        because: Connections to the servers cross it too.
        when: [{effect: result, in: [timeout, unreachable], or_missing: true}]
      - through: [timeouts]
        because: A session ends if its connection takes the bad path.
        when: [&loses_connections {cause: loss, in: [all, whole_flows, large]}]
      - checks: [zookeeper.latency, zookeeper.outstanding]
        join: all
        because: Every write waits for the servers beyond it.
        when: [{cause: has_zookeeper, in: [true]}]
      - checks: [zookeeper.mode]
        join: pair
        because: A server stops serving if its connection to the leader takes the bad path.
        when: [*loses_connections, {effect: serving, in: [false]}]
      - checks: [underlay.time.sources]
        join: pair
        because: Requests to the time servers cross it too.
        when: [*loses_connections]

  - id: underlay.paths.tested
    asserts: The path probes have tested the uplinks of all hosts.
    subjects: fleet.probe_coverage
    subject: {kind: object, name: name}
    info_when: len(untested_hosts) > 0 or len(unprobed_racks) > 0 or gre_pairs > 0
    keeps: [unprobed_racks]
    message:
      - when: len(unprobed_racks) > 0 and known(closed_port)
        text: the paths between some racks were not probed, because nothing arrives on udp/{closed_port}
      - when: len(unprobed_racks) > 0 and len(unable_hosts) > 0
        text: the paths between some racks were not probed, because that needs Python and root; {unable_hosts} lack either
      - when: len(unprobed_racks) > 0
        text: the paths between some racks were not probed in the tunnel zone {name}
      - when: gre_pairs > 0
        text: GRE has no ports, so the paths that the tunnels of {gre_pairs} pairs of hosts take were not probed; UDP was sent instead
      - the path probes tested the switches, but not the uplinks of {untested_hosts}
    remedy:
      - when: known(closed_port)
        text: Open udp/{closed_port} between the agents' hosts, or run `ansible-playbook midonet.diagnostics.connectivity`.
      - Run `ansible-playbook midonet.diagnostics.connectivity`, which sends test packets through the tunnels of every host.
    report:
      label: paths not probed
      needed_for: [tunnels]
      breaks: []
