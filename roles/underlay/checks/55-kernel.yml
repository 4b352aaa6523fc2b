---
# The kernel's log, its tables, and the packets that it discards.
checks:
  - id: underlay.kernel.messages
    asserts: The kernel log shows no recent out-of-memory kills or other problems.
    guide: [G01]
    subjects: fleet.kernel_troubles
    subject: {kind: host}
    fails_when: log_read and (still_down or len(losses) > 0)
    warns_when: serious or len(programs) > 0
    info_when: len(signatures) > 0
    keeps: [programs, signatures]
    message:
      fail:
        - when: still_down
          text: memory ran out, and the kernel killed {killed}
        - the host loses packets, and the kernel keeps logging {losses}
      warn:
        - when: len(killed) > 0 and len(troubles) > 0
          text: "the kernel killed {killed} for lack of memory, and reports: {troubles}"
        - when: len(killed) > 0
          text: the kernel killed {killed} for lack of memory
        - "the kernel reports: {troubles}"
      info: "the kernel reports: {troubles}"
    remedy:
      fail:
        - when: still_down
          text: Find what uses the memory on {host} with `ps aux --sort=-rss`. Shrink VMs, heaps or caches, then restart what was killed.
        - when: "'neighbour_table_full' in signatures"
          text: Raise net.ipv4.neigh.default.gc_thresh1 to gc_thresh3 on {host}.
        - Read `dmesg -T` on {host} from where the message first appears. If it names a card, update its driver and firmware.
      warn: Read `dmesg -T` on {host}.
      info: Read `dmesg -T` on {host}.
    report:
      note_clears: true
      label: kernel errors
      covered_by: [underlay.packets.discarded, underlay.link.errors]    # the kernel also counts the packets that it loses
      breaks: {tunnels: {signatures: [netdev_watchdog, card_failed, soft_lockup, neighbour_table_full]}}
      proof: {run: dmesg -T | tail -n 50, output: underlay.kernel_log, line: Killed process|table full|I/O error|Unit Hang|WATCHDOG|lockup|overflow}
    causes:
      circumstantial: [troubles]
    explains:
      - checks: [agent.process.uptime]
        join: same
        from_warning: true
        because: The agent was killed for lack of memory, and its watchdog restarted it.
        when:
          - {cause: log_read, in: [true]}
          - {cause: programs, contains_any: [agent]}
      - checks: [agent.process.midolman]
        join: same
        because: The agent was killed for lack of memory.
        when:
          - {cause: log_read, in: [true]}
          - {cause: programs, contains_any: [agent]}
      - checks: [zookeeper.process]
        join: same
        because: ZooKeeper was killed for lack of memory.
        when:
          - {cause: log_read, in: [true]}
          - {cause: programs, contains_any: [zookeeper]}
      - checks: [cassandra.process]
        join: same
        because: Cassandra was killed for lack of memory.
        when:
          - {cause: log_read, in: [true]}
          - {cause: programs, contains_any: [cassandra]}
      - checks: [bgp.process]
        join: same
        because: A routing daemon was killed for lack of memory.
        when:
          - {cause: log_read, in: [true]}
          - {cause: programs, contains_any: [bgp]}
      - checks: [api.process]
        join: same
        because: The API server was killed for lack of memory.
        when:
          - {cause: log_read, in: [true]}
          - {cause: programs, contains_any: [api]}
      - checks: [vm.tap.up]
        join: same
        because: A VM was killed for lack of memory.
        when:
          - {cause: log_read, in: [true]}
          - {cause: programs, contains_any: [vm]}
      - checks: [vm.guest.state]
        join: same
        because: A VM was killed for lack of memory.
        when:
          - {cause: log_read, in: [true]}
          - {cause: programs, contains_any: [vm]}
          - {effect: condition, in: [crashed, stale]}
      - through: [packet_loss, isolation, timeouts]
        because: The kernel is out of resources, or a CPU or NIC is stuck, so the host drops packets.
        when:
          - {cause: log_read, in: [true]}
          - cause: signatures
            contains_any: [conntrack_full, neighbour_table_full, netdev_watchdog, allocation_failed, soft_lockup, card_failed]
      - through: [stall, timeouts, lost_keepalives, no_local_answer]
        because: A service stalls while the kernel or a disk is stuck.
        when: [{cause: signatures, contains_any: [soft_lockup, hung_task, disk_error]}]
      - checks: [underlay.link.carrier, underlay.link.flaps, underlay.link.bond, underlay.link.errors, underlay.link.drops]
        join: same
        from_warning: true
        because: The driver stops or resets a card that fails.
        when: [{cause: signatures, contains_any: [card_failed, netdev_watchdog]}]
      - checks: [nsdb.zookeeper.connect, nsdb.cassandra.connect]
        join: server
        from_warning: true
        because: A server drops new connections while its listen queue is full.
        when:
          - {cause: signatures, contains_any: [syn_flood]}
          - {effect: result, in: [timeout]}
      # ixgbe and i40e accept only the modules that they know.
      - checks: [underlay.link.carrier, underlay.link.bond, underlay.addr.tunnel_ip]
        join: same
        from_warning: true
        because: A port whose transceiver is rejected has no link, or does not appear at all.
        when: [{cause: signatures, contains_any: [transceiver_rejected]}]
      - checks: [bgp.process]
        join: same
        from_warning: true
        because: The routing daemon crashed.
        when: [{cause: signatures, contains_any: [bgp_crashed]}]
      - checks: [agent.process.midolman, agent.process.uptime]
        join: same
        from_warning: true
        because: The agent crashed.
        when: [{cause: signatures, contains_any: [agent_crashed]}]
      - checks: [zookeeper.process, zookeeper.mode, cassandra.process, api.process, agent.process.midolman, agent.process.uptime,
                 zookeeper.ruok, cassandra.native_port, agent.log.files, bgp.process]
        join: same
        from_warning: true
        because: A service stops when it can no longer write to its disk.
        when:
          - {cause: log_read, in: [true]}
          - {cause: signatures, contains_any: [read_only_file_system, disk_error, file_table_full]}
      - checks: [agent.log.errors, api.log.errors, cassandra.log.errors, zookeeper.log.errors]
        join: same
        from_warning: true
        because: The service's reads and writes go to the failing disk.
        when:
          - {cause: signatures, contains_any: [read_only_file_system, disk_error]}
          - {effect: signature, in: [disk_failed, disk_read_only, cassandra_disk_failed]}
      - through: [no_descriptors]
        because: No process can open a file while the kernel's table is full.
        when: [{cause: signatures, contains_any: [file_table_full]}]

  - id: underlay.kernel.log
    asserts: The kernel log is free of recurring network errors.
    subjects: fleet.log_messages
    subject: {kind: program, name: name}
    where: service == 'kernel'
    warns_when: weight == 'unexplained'
    info_when: weight == 'context' and age_s < limit('underlay_log_recent_s')
    message: "{account}: {message}"
    remedy: Read `dmesg -T` on {host} from where the message first appears.
    unknown_reason: the log was not read
    report:
      label: kernel messages
      proof: {run: dmesg -T | tail -n 50, output: underlay.kernel_log, line: '{message}'}
    causes:
      from_log: true

  - id: underlay.kernel.conntrack
    asserts: The connection tracking table has room.
    subjects: facts.conntrack
    subject: {kind: host}
    # A full table first evicts connections that are not established. The kernel logs when it has to drop packets.
    fails_when: >-
      used_ratio >= limit('underlay_conntrack_warn_ratio') and known(facts.kernel_log)
      and any(one.signature == 'conntrack_full' and known(one.age_s) and one.age_s <= 120 for one in facts.kernel_log.events)
    warns_when: used_ratio >= limit('underlay_conntrack_warn_ratio')
    message: "the conntrack table is {used_ratio:.0%} full, {count} of {limit}; a full table drops new connections"
    remedy: >-
      Run `sysctl -w net.netfilter.nf_conntrack_max={limit * 2}` on {host}, and make it permanent. Then see what fills the table (`conntrack -L`); tunnel
      packets need no tracking.
    report:
      label: full conntrack tables
      caption: conntrack table full
      breaks: [connections]
      proof: {run: sysctl net.netfilter.nf_conntrack_count net.netfilter.nf_conntrack_max}
    explains:
      - through: [packet_loss, isolation, timeouts, lost_keepalives, no_local_answer]
        because: The connection tracking table is full, so the host drops the packets of new connections.

  - id: underlay.kernel.reassembly
    asserts: Fragmented packets are reassembled.
    subjects: facts.stack
    subject: {kind: host}
    skip_when: known(counters) and not known(delta)
    skip_reason: needs a second sample of the counters
    fails_when: >-
      (delta.reassembly_failures > limit('underlay_stack_drops_per_s') * max(delta.seconds, 5)
      or (delta.reassembly_failures > 1 and 2 * delta.reassembly_failures >= delta.received_packets))
      and delta.reassembly_failures >= limit('underlay_link_drop_fail_ratio') * delta.received_packets
    sample: {lost: delta.reassembly_failures, total: delta.received_packets, minimum: "limit('underlay_loss_least')"}
    warns_when: >-
      delta.reassembly_failures > limit('underlay_stack_drops_per_s') * max(delta.seconds, 5)
      or (delta.reassembly_failures >= limit('underlay_loss_least')
      and delta.reassembly_failures >= limit('underlay_link_drop_fail_ratio') * delta.received_packets)
    info_when: delta.reassembly_failures > 2
    message: "reassembly of fragmented packets failed {delta.reassembly_failures} times in {delta.seconds:.0f} s"
    remedy: >-
      Find the source of fragments on {host} (`timeout 30 tcpdump -n -c 20 -i any 'ip[6:2] & 0x3fff != 0'`) and correct that MTU. If fragments are
      expected, raise net.ipv4.ipfrag_high_thresh.
    report:
      note_clears: true
      label: reassembly failures
      breaks: [tunnels]
      rate: true
      proof: {run: nstat -asz IpReasmFails}
    causes:
      effect: true
      circumstantial: [delta.reassembly_failures]
    explains:
      - checks: [overlay.tunnel.large, overlay.tunnel.delivery]
        join: centre
        from_warning: true
        because: Large tunnel packets arrive in fragments, which the host fails to reassemble.

  - id: underlay.packets.discarded
    asserts: No counter of discarded packets grows beside real traffic.
    subjects: fleet.discards
    subject: {kind: counter, name: counter, key: counter}
    skip_when: not sampled_twice
    skip_reason: needs a second sample of the counters
    # An agent reports once a minute, so a round would only find the same few packets again.
    fails_when: >-
      victims == 'vms' and ((dropped >= limit('underlay_link_drop_least') and (place == 'agent' or ratio >= limit('underlay_link_drop_fail_ratio')))
      or (known(passed) and ratio >= limit('underlay_link_drop_fail_ratio') and not may_be_policy
      and (place != 'agent' or dropped >= limit('underlay_loss_least') or (dropped > 1 and dropped >= passed))))
    sample: {lost: dropped, total: dropped + passed, minimum: "limit('underlay_loss_least') + burst"}
    warns_when: >-
      victims in ['vms', 'maybe_vms'] and ((dropped >= limit('underlay_link_drop_least') and ratio >= limit('underlay_discard_warn_ratio'))
      or (known(passed) and dropped >= limit('underlay_loss_least') and 10 * dropped >= passed)
      or (known(passed) and place == 'agent' and victims == 'vms' and dropped > 1 and ratio >= limit('underlay_link_drop_fail_ratio')))
    info_when: dropped >= limit('underlay_link_drop_least') and ratio >= limit('underlay_discard_warn_ratio')
    keeps: [policy_id, link, vm_ports]
    message:
      - when: known(policy) and known(limit_kbps)
        text: >-
          {vm} sends more than the {limit_kbps} kbit/s of QoS policy {policy}, which dropped {dropped} of its {dropped + passed} packets in
          {seconds:.0f} s
      - when: known(policy)
        text: "{vm} sends more than QoS policy {policy} allows, which dropped {dropped} of its {dropped + passed} packets in {seconds:.0f} s"
      - when: known(vm)
        text: "the queueing discipline {counter} dropped {dropped} of the {dropped + passed} packets of {vm} in {seconds:.0f} s"
      - when: place == 'checksum'
        text: >-
          {dropped} of {dropped + passed} UDP packets were discarded for a wrong checksum in {seconds:.0f} s; VXLAN tunnels use UDP,
          and the sender may be at fault
      - when: place == 'ipsec'
        text: "IPsec discarded {dropped} of {dropped + passed} packets in {seconds:.0f} s ({counter})"
      - when: place == 'too_large'
        text: "{dropped} of {dropped + passed} outgoing packets were discarded in {seconds:.0f} s: too large for the MTU, and not to be fragmented"
      - when: place == 'queue' and known(link)
        text: "the queueing discipline {counter} dropped {dropped} of {dropped + passed} packets in {seconds:.0f} s"
      - when: place == 'vm' and is_from_vm
        text: "{link} dropped {dropped} of {dropped + passed} packets in {seconds:.0f} s on their way from its VM or container"
      - when: place == 'vm'
        text: "{link} dropped {dropped} of {dropped + passed} packets in {seconds:.0f} s: its VM or container does not take them"
      - when: place == 'tap_errors'
        text: "{link} dropped {dropped} of {dropped + passed} packets in {seconds:.0f} s as transmit errors"
      - when: place == 'agent'
        text: "the agent dropped {dropped} packets of new connections in the last minute ({counter})"
      - "the kernel discarded {dropped} of {dropped + passed} packets in {seconds:.0f} s ({counter})"
      - "the kernel discarded {dropped} of {dropped + passed} packets ({counter})"
    remedy:
      - when: place == 'checksum'
        text: >-
          Find the senders on {host} (`timeout 30 tcpdump -nvv -c 200 -i any udp | grep -B1 'bad udp'`). Turn off tunnel offloads on their cards (ethtool -K:
          tx-udp_tnl-segmentation, tx-checksum-ip-generic). If all senders are affected, turn off rx-checksum on {host}.
      - when: place == 'ipsec'
        text: Compare `ip xfrm policy` on {host} and its peers, and check that their IPsec services are running and have established their connections.
      - when: place in ['too_large', 'tap_errors']
        text: Compare the MTU of the VMs with that of the interfaces and routes on {host} (`ip link; ip route`).
      - when: known(policy_id)
        text: If the limit is too low, raise it in QoS policy {policy_id}, or give the port another policy. The agent sets the tap's limit from it.
      - when: place == 'queue'
        text: Look at `tc -s qdisc show dev {link}` on {host}. Remove a limit that is not intended, or find what fills the link.
      - when: place == 'vm' and is_from_vm
        text: Look for a filter on {link} (`tc -s filter show dev {link} ingress`), and for a full backlog in /proc/net/softnet_stat on {host}.
      - when: place == 'vm'
        text: >-
          Check whether the VM on {link} is paused, hung or short of CPU. If it is only busy, run `ip link set {link} txqueuelen 10000` on {host}.
      - when: place == 'agent'
        text: Look for a VM on {host} that opens a large number of connections (flows_info), and check the agent's CPU usage.
      - Watch `nstat -z {counter}` on {host} while traffic flows, and find its source with tcpdump or dropwatch.
    report:
      label: discarded packets
      breaks: [connections]
      rate: true
      proof:
        run: nstat -asz; tc -s qdisc show; ip -s link show
        run_for:
          place:
            ipsec: cat /proc/net/xfrm_stat
            agent: grep -F {name} /var/log/midolman/midolman.metrics.log | cut -d, -f1-5 | tail
    causes:
      effect: true
      circumstantial: [counter, dropped, passed]
      group_by: key
    explains:
      - checks: [overlay.tunnel.delivery, overlay.tunnel.large, overlay.tunnel.traffic, overlay.tunnel.errors, overlay.tunnel.dropped]
        join: pair
        from_warning: true
        because: Tunnel packets are among those that the host discards.
        when:
          - {cause: place, in: [checksum, ipsec, too_large, stack, queue]}
          - {cause: victims, in: [vms]}
      - through: [packet_loss, isolation, timeouts]
        because: The host discards packets of all kinds.
        when:
          - {cause: place, in: [ipsec, stack, queue]}
          - {cause: victims, in: [vms]}
