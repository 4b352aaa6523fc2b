---
# Evidence of a failure is never filed as no evidence. Each fault has the harmless state beside it.

# --- the operator's rule on an uplink

uplink-drops-the-network-of-all-peers:
  about: a chain on the uplink drops 100.64.0.0/10, where all the servers of the four VMs are
  base: uplink-admits-one-range
  edits:
    - hosts: [controller]
      command: topology.nsdb
      nodes:
        - {kind: Rule, id: 8325e612, set: {condition: {dl_type: 2048, nw_src_ip: 100.64.0.0/10, fragment_policy: ANY}}}
  truth: {outcome: faults, causes: [bgp.uplink.admission@gw1], broken: [outside]}

uplink-drops-everything:
  about: a chain on the uplink drops all IPv4, which the topology alone shows
  base: uplink-admits-one-range
  edits:
    - hosts: [controller]
      command: topology.nsdb
      nodes:
        - {kind: Rule, id: 8325e612, set: {condition: {dl_type: 2048, nw_src_ip: 0.0.0.0/0, fragment_policy: ANY}}}
  truth: {outcome: faults, causes: [topology.promises@*], broken: [outside]}

uplink-lets-out-to-one-range:
  about: a chain on the uplink drops all requests that are not for 192.0.2.128/25
  base: uplink-admits-one-range
  edits:
    - hosts: [controller]
      command: topology.nsdb
      nodes:
        - {kind: Rule, id: 8325e612, set: {condition: {dl_type: 2048, nw_dst_ip: 192.0.2.128/25, nw_dst_inv: true, fragment_policy: ANY}}}
        - {kind: Port, id: 0adc1cde, set: {inbound_filter_id: null, outbound_filter_id: 4f65b57e-344d-4bb8-984e-e324ed70fc0d}}
    - {hosts: [gw1], command: overlay.flow_sample, remove_lines: '^in 7 '}
    - {hosts: [compute1, gw1], command: overlay.flow_sample, regex: [['(100\.64\.9\.9 \d+) (tunnel|out) .* 100\.64\.9\.9 \d+', '\1 drop']]}
  truth: {outcome: faults, causes: [bgp.uplink.admission@gw1], broken: [outside]}

blocklist-beside-working-connections:
  about: a chain on the uplink drops 100.64.0.0/10. Three VMs fail there, and web1 gets replies from another server
  base: uplink-admits-one-range
  edits:
    - hosts: [controller]
      command: topology.nsdb
      nodes:
        - {kind: Rule, id: 8325e612, set: {condition: {dl_type: 2048, nw_src_ip: 100.64.0.0/10, fragment_policy: ANY}}}
    - hosts: [compute1]
      command: overlay.flow_sample
      regex: [['100\.64\.9\.9 (80 tunnel .* 203\.0\.113\.21 .*) 100\.64\.9\.9 80 completed 0 failed 1', '198.19.7.7 \1 198.19.7.7 80 completed 9 failed 0 idle 1']]
  truth: {outcome: healthy, causes: []}

one-vm-tries-a-blocked-server:
  about: a chain on the uplink drops 100.64.0.0/10, and the cloud's only connection to the outside goes there
  base: uplink-admits-one-range
  edits:
    - hosts: [controller]
      command: topology.nsdb
      nodes:
        - {kind: Rule, id: 8325e612, set: {condition: {dl_type: 2048, nw_src_ip: 100.64.0.0/10, fragment_policy: ANY}}}
    - {hosts: [compute1, gw1], command: overlay.flow_sample, remove_lines: '^(?!.* 10\.0\.1\.11 ).* 100\.64\.9\.9 '}
  truth: {outcome: healthy, causes: [], says: [the only sampled connection]}

locate-behind-an-uplink-that-admits-one-range:
  about: the uplink admits only 192.0.2.128/25, and no VM has tried the outside
  base: uplink-admits-one-range
  playbook: locate
  vars: {midonet_vm: 10.0.1.11}
  edits:
    - &idle {hosts: [compute1, gw1], command: overlay.flow_sample, remove_lines: ' 100\.64\.9\.9 '}
  truth: {outcome: faults, screen_says: [chain edge-in, drops packets that are not from]}

locate-behind-a-filter-of-reserved-networks:
  about: the uplink drops 192.0.2.0/24, as filters of reserved networks do
  base: uplink-admits-one-range
  playbook: locate
  vars: {midonet_vm: 10.0.1.11}
  edits:
    - *idle
    - hosts: [controller]
      command: topology.nsdb
      nodes:
        - {kind: Rule, id: 8325e612, set: {condition: {dl_type: 2048, nw_src_ip: 192.0.2.0/24, fragment_policy: ANY}}}
  truth: {outcome: incomplete, screen_says: [the topology lets icmp], screen_never_says: [chain edge-in]}

# --- a trace through a broken tunnel

trace-through-a-broken-tunnel:
  about: no ARP is answered between compute1 and gw1, and the trace has no flows to follow
  base: arp-off-on-the-peer
  playbook: trace
  vars: {midonet_from: 10.0.1.11, midonet_to: 10.0.1.12, midonet_service: tcp/80}
  truth: {outcome: faults, screen_says: [The tunnel between compute1 and gw1, ARP], screen_never_says: [Nothing is known to be broken]}

trace-to-a-closed-port-through-a-broken-tunnel:
  about: the same, but a security group stops the traffic too
  base: arp-off-on-the-peer
  playbook: trace
  vars: {midonet_from: 10.0.1.11, midonet_to: 10.0.1.12, midonet_service: icmp}
  truth: {outcome: faults, screen_says: [no rule in the security groups, has a fault too]}

trace-within-a-host-beside-a-broken-tunnel:
  about: the same cloud, but both VMs are on compute1
  base: arp-off-on-the-peer
  playbook: trace
  vars: {midonet_from: 10.0.1.11, midonet_to: 10.0.2.12, midonet_service: tcp/5432}
  truth: {outcome: incomplete, screen_never_says: [The tunnel between]}

# --- counters with few packets

quiet-agent-loses-a-third:
  about: the queue of compute1's agent has dropped 70 packets in a minute in which it finished 134
  base: healthy-icmp-limited
  edits:
    - hosts: [compute1]
      command: agent.metrics
      regex:
        - ['(19:44:02.*overflow), count=0, mean_rate=0.0, m1=0.0', '\1, count=0, mean_rate=0.0, m1=0.0']
        - ['(19:45:02.*overflow), count=0, mean_rate=0.0, m1=0.0', '\1, count=70, mean_rate=0.1, m1=0.7']
  truth: {outcome: faults, causes: [underlay.packets.discarded@compute1]}

quiet-agent-loses-two-packets:
  about: the same queue has dropped two
  base: healthy-icmp-limited
  edits:
    - hosts: [compute1]
      command: agent.metrics
      regex:
        - ['(19:44:02.*overflow), count=0, mean_rate=0.0, m1=0.0', '\1, count=0, mean_rate=0.0, m1=0.0']
        - ['(19:45:02.*overflow), count=0, mean_rate=0.0, m1=0.0', '\1, count=2, mean_rate=0.0, m1=0.02']
  truth: {outcome: healthy, causes: []}

agent-has-recovered-from-a-burst:
  about: the same queue dropped thousands some minutes ago, which its moving average still shows
  base: healthy-icmp-limited
  edits:
    - hosts: [compute1]
      command: agent.metrics
      regex:
        - ['(19:44:02.*overflow), count=0, mean_rate=0.0, m1=0.0', '\1, count=9000, mean_rate=9.0, m1=8.0']
        - ['(19:45:02.*overflow), count=0, mean_rate=0.0, m1=0.0', '\1, count=9000, mean_rate=8.0, m1=2.9']
  truth: {outcome: healthy, causes: []}

tap-drops-all-of-a-few-packets:
  about: the ingress qdisc of web1's tap has dropped all of 12 packets, and no filter shows why
  base: healthy-icmp-limited
  edits:
    - {hosts: [compute1], command: underlay.queues, rounds: [1], append: "qdisc ingress ffff: dev tap7c3c4f8a-63 parent ffff:fff1 ----------------\n Sent 9000 bytes 100 pkt (dropped 0, overlimits 0 requeues 0)\n"}
    - {hosts: [compute1], command: underlay.queues, rounds: [2], append: "qdisc ingress ffff: dev tap7c3c4f8a-63 parent ffff:fff1 ----------------\n Sent 9000 bytes 112 pkt (dropped 12, overlimits 0 requeues 0)\n"}
  truth: {outcome: faults, causes: [underlay.packets.discarded@compute1], affected_vms: [web1]}

tap-drops-a-few-forged-packets:
  about: the same qdisc has dropped 4 of 40
  base: healthy-icmp-limited
  edits:
    - {hosts: [compute1], command: underlay.queues, rounds: [1], append: "qdisc ingress ffff: dev tap7c3c4f8a-63 parent ffff:fff1 ----------------\n Sent 9000 bytes 100 pkt (dropped 0, overlimits 0 requeues 0)\n"}
    - {hosts: [compute1], command: underlay.queues, rounds: [2], append: "qdisc ingress ffff: dev tap7c3c4f8a-63 parent ffff:fff1 ----------------\n Sent 9000 bytes 140 pkt (dropped 4, overlimits 0 requeues 0)\n"}
  truth: {outcome: healthy, causes: []}

queue-of-the-tunnel-link-keeps-dropping:
  about: the queue of compute1's tunnel interface drops 20 of 191 packets in every sample
  base: healthy-icmp-limited
  confirmation_rounds: 3
  edits:
    - &full_queue {hosts: [compute1], command: underlay.queues, rounds: [2], replace: [['2247 pkt (dropped 0', '2247 pkt (dropped 20']]}
  truth: {outcome: faults, causes: [underlay.packets.discarded@compute1]}

queue-of-the-tunnel-link-overflows-once:
  about: the same, but only in the first sample
  base: healthy-icmp-limited
  confirmation_rounds: 2
  edits:
    - {<<: *full_queue, readings: [0]}
  truth: {outcome: healthy, causes: []}

tap-drops-a-third-on-the-way-to-its-vm:
  about: the tap of db2 dropped 55 packets for it, and delivered 119
  base: healthy-storage-vlan-and-bond
  edits:
    - {hosts: [compute1], command: underlay.ip_link, rounds: [2], link_counters: {tap9809f1ef-51: {tx_dropped: 55}}}
  truth: {outcome: healthy, causes: [], says: [its VM or container does not take them]}

tap-drops-a-third-on-the-way-from-its-vm:
  about: the tap of db2 dropped 55 of its packets
  base: healthy-storage-vlan-and-bond
  edits:
    - {hosts: [compute1], command: underlay.ip_link, rounds: [2], link_counters: {tap9809f1ef-51: {rx_dropped: 55}}}
  truth: {outcome: faults, says: [on their way from its VM], no_fix_says: [txqueuelen]}
