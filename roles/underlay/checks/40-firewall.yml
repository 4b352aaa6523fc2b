---
# Firewall rules and IPsec policies.
checks:
  - id: underlay.firewall.ports
    asserts: The firewall allows the traffic that the host's roles need, in both directions.
    guide: [G05]
    subjects: fleet.firewall_ports
    subject: {kind: service, name: service, key: key}
    fails_when: >-
      verdict in ['drop', 'reject', 'redirect'] or (known(new_packets) and (new_packets >= limit('underlay_link_drop_least')
      or (known(passed) and new_packets > 0 and new_packets >= (new_packets + passed) * limit('underlay_link_drop_fail_ratio'))))
    keeps: [length, vm_ports]
    sample: {lost: new_packets, total: new_packets + passed, minimum: "limit('underlay_loss_least')"}
    warns_when: >-
      (is_uncleared and not is_aimed) or (is_aimed and service == 'tunnel' and known(packets) and packets >= limit('underlay_link_drop_least')
      and (not known(new_packets) or (known(passed) and passed == 0)))
    # Half of all rule sets have something that no record tells, as the members of an ipset. When traffic fails, it is measured.
    info_when: verdict == 'undecidable'
    message:
      fail:
        - when: is_reply and verdict != 'undecidable'
          text: "the firewall stops the answers to {key} ({service:words}): {rule}"
        - when: known(length) and verdict != 'undecidable'
          text: "the firewall stops packets of {key} ({service:words}) with a length such as {length} bytes: {rule}"
        - when: verdict == 'redirect'
          text: "the firewall sends {key} ({service:words}) elsewhere: {rule}"
        - when: verdict == 'drop'
          text: "the firewall drops {key} ({service:words}): {rule}"
        - when: verdict == 'undecidable'
          text: "the firewall stops some packets of {key} ({service:words}): {rule}; it stopped {new_packets} packets during this run"
        - "the firewall rejects {key} ({service:words}): {rule}"
      warn:
        - when: is_uncleared and not is_aimed
          text: "the firewall may block {key} ({service:words}); the rules are not conclusive, and none was seen to pass: {rule}"
        - "the firewall has stopped {packets} packets of {key} ({service:words}) since its counters were reset, and may or may not still do so: {rule}"
      info: "the firewall may block {key} ({service:words}), but the rules alone are not conclusive: {rule}"
    remedy:
      - when: has_placeholder
        text: >-
          Allow {key} on {host} with `{accept_command:remedy}`, and make sure that the rule is permanent. Fill in the ADDRESSES of its
          peers first{peers_gap:aside}. Don't disable the firewall.
      - when: peers_gap != '' and is_permanent
        text: >-
          Run `{accept_command:remedy}` on {host} to allow {key} now and permanently. Add any peer that it lacks: {peers_gap}. Don't
          disable the firewall.
      - when: peers_gap != ''
        text: >-
          Run `{accept_command:remedy}` on {host} to allow {key} ahead of that rule, then make it permanent. Add any peer that it lacks:
          {peers_gap}. Don't disable the firewall.
      - when: is_permanent
        text: Run `{accept_command:remedy}` on {host} to allow {key} now and permanently. Don't disable the firewall.
      - Run `{accept_command:remedy}` on {host} to allow {key} ahead of that rule, then make it permanent. Don't disable the firewall.
      - when: is_reply
        text: Allow the answers to {key} ahead of that rule on {host}, then make it permanent. Don't disable the firewall.
      - Allow {key} for the cloud's own hosts ahead of that rule on {host}, then make it permanent. Don't disable the firewall.
    report:
      label: blocked ports
      caption: blocked by the firewall
      breaks: {tunnels: {service: [tunnel]}, metadata: {service: [metadata, nova]}, connections: {service: [minion]}, vteps: {service: [vtep]}}
      proof:
        run: iptables-save -c; iptables-legacy-save -c 2>/dev/null; nft list ruleset 2>/dev/null || true
        look_for: the rule that is quoted above; its counter grows, if it has one
        output: underlay.firewall
        line: '{listed_rule}'
    causes:
      predicted: true
    explains:
      - checks: [overlay.tunnel.delivery, overlay.tunnel.large]
        join: pair
        because: A firewall rule blocks tunnels.
        when: [&of_tunnel {cause: service, in: [tunnel]}]
      - checks: [underlay.mtu.path]
        join: pair
        because: A firewall rule blocks long packets.
        when: [*of_tunnel, {cause: length, at_least: 1}]
      - through: [refused_sends]
        because: The agent drops each new connection whose state it cannot send to its minion.
        when: [{cause: service, in: [minion]}]
      - checks: [nsdb.zookeeper.connect, nsdb.cassandra.connect]
        join: pair
        because: A firewall rule blocks this port.
        when:
          - {match: port}
          - {effect: result, in: [refused, timeout, unreachable]}
          - {cause: protocol, in: [tcp, all]}
      - checks: [agent.metadata.nova]
        join: same
        because: A firewall rule blocks the connections to Nova.
        when: [{cause: service, in: [nova]}, {cause: outgoing, in: [true]}]
      - checks: [agent.metadata.nova]
        join: all
        because: A firewall rule blocks the port of Nova's metadata API.
        when: [{cause: service, in: [nova]}, {cause: outgoing, in: [false]}, {match: port}]
      - checks: [cassandra.ring]
        join: all
        because: A firewall rule blocks the gossip port.
        when: [{any: [{cause: port, in: [7000, 7001]}, {cause: service, in: [cassandra_gossip]}]}]
      - checks: [api.http]
        join: pair
        because: A firewall rule blocks the API port.
        when: [{cause: port, in: [8080, 8181]}]
      - checks: [underlay.ping.peer]
        join: pair
        because: A firewall rule blocks ICMP.
        when: [{cause: protocol, in: [icmp, all]}]
      - checks: [overlay.tunnel.traffic]
        join: pair
        because: A firewall rule blocks tunnels.
        when: [*of_tunnel]
      # The kernel counts packets that its own firewall drops on the tunnel port.
      - checks: [overlay.tunnel.dropped, overlay.tunnel.errors]
        join: same
        because: A firewall rule blocks outgoing tunnel packets.
        when: [*of_tunnel]
      - checks: [underlay.time.sources]
        join: pair
        because: A firewall rule blocks NTP.
        when: [{cause: port, in: [123]}]
      # Direct, because zookeeper.peer_ports is not checked if no voter can reach another.
      - checks: [zookeeper.mode, zookeeper.quorum]
        join: same
        because: A firewall rule blocks the election and replication ports.
        when: [{cause: port, in: [2888, 3888]}]
      - checks: [zookeeper.peer_ports]
        join: pair
        because: A firewall rule blocks the election port.
        when: [{cause: port, in: [3888]}]

  - id: underlay.ipsec.policy
    asserts: No IPsec policy blocks tunnel packets, or protects them at one end only.
    subjects: fleet.tunnel_policies
    subject: {kind: host}
    none_reason: IPsec policies were not collected from any agent host
    fails_when: len(blocked) > 0
    # The other end of the IPsec tunnel may be a router in between.
    info_when: len(one_sided) > 0
    message:
      fail: an IPsec policy on {host} blocks tunnel packets between it and {blocked}
      info: an IPsec policy on {host} applies to its tunnels with {one_sided}, which have no such policy
    remedy: >-
      Find the policy with `ip xfrm policy` on {host}, and the IPsec service that installs it. Exclude the tunnel addresses from it, or set up
      IPsec at both ends.
    report:
      note_clears: true
      label: IPsec policies on tunnels
      breaks: [tunnels]
      proof: {run: ip xfrm policy, output: underlay.ipsec}
    causes:
      circumstantial: [host]
    explains:
      - through: [isolation, timeouts]
        because: The kernel discards packets that do not meet its IPsec policy.
      - checks: [overlay.tunnel.errors, overlay.tunnel.dropped, overlay.tunnel.traffic]
        join: same
        from_warning: true
        because: The kernel does not send tunnel packets that do not meet its IPsec policy.
      - checks: [underlay.packets.discarded]
        join: same
        from_warning: true
        because: The kernel counts the packets that do not meet its IPsec policy.
        when: [{effect: place, in: [ipsec]}]
