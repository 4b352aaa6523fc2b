---
# Processes, file systems, memory and CPU.
checks:
  - id: underlay.process.state
    asserts: No service of the cloud is stopped by a signal or blocked in the kernel.
    subjects: facts.processes
    subject: {kind: process, name: program}
    none_reason: no service of the cloud is running here
    where: program in ['agent', 'cluster', 'tomcat', 'zookeeper', 'cassandra', 'bgpd']
    skip_when: not known(state)
    skip_reason: the record does not show the states of processes
    fails_when: state == 'stopped'
    # Any process waits for its disk now and then.
    info_when: state == 'blocked'
    message:
      fail: the {program} process (PID {pid}) is stopped (state T), so it cannot respond
      info: the {program} process (PID {pid}) is blocked in the kernel (state D), usually by a disk or a network file system
    remedy:
      fail: Run `kill -CONT {pid}` on {host}. Then find out what stopped it, such as a debugger or Ctrl-Z in a terminal.
      info: Read `dmesg -T` and /proc/{pid}/stack on {host} to see what it waits for.
    report:
      label: frozen processes
      caption: frozen
      stops_service: true
      breaks: {connections: {program: [agent]}, changes: {program: [agent]}}
      covered_by: [agent.packets.processed, agent.flows.topology]
      proof: {run: 'ps -o pid,stat,wchan,comm -p {pid}', output: underlay.resources, section: halted, line: '{pid}'}
    causes:
      circumstantial: [program, pid]
    explains:
      - checks: [nsdb.zookeeper.session, nsdb.events.expired, overlay.host.alive, overlay.datapath.lost, agent.process.uptime,
                 agent.bindings.port_active, overlay.datapath.bound_ports, bgp.session, bgp.session.stable]
        join: same
        because: A process that does not get to run cannot respond.
        when: [{cause: program, in: [agent]}]
      - checks: [zookeeper.ruok, zookeeper.mode, zookeeper.peer_ports, nsdb.zookeeper.connect]
        join: server
        because: A process that does not get to run cannot respond.
        when: [{cause: program, in: [zookeeper]}]
      - checks: [cassandra.native_port, nsdb.cassandra.connect]
        join: server
        because: A process that does not get to run cannot respond.
        when: [{cause: program, in: [cassandra]}]
      - checks: [cassandra.ring]
        join: all
        because: A process that does not get to run cannot respond.
        when: [{cause: program, in: [cassandra]}]
      - checks: [api.http, nsdb.zookeeper.session]
        join: same
        because: A process that does not get to run cannot respond.
        when: [{cause: program, in: [cluster, tomcat]}]
      - checks: [bgp.process, bgp.session, bgp.session.stable]
        join: same
        because: A process that does not get to run cannot respond.
        when: [{cause: program, in: [bgpd]}]
      - through: [idle_agent]
        from_warning: false
        because: A stopped agent serves no port.

  - id: underlay.resource.usable
    asserts: The namespaces, files and file systems of the services can be used.
    subjects: facts.host
    subject: {kind: host}
    unknown_when: answer in ['not_reached', 'failed']
    fails_when: known(broken) and broken.kind != 'log'
    warns_when: known(broken) and broken.kind == 'log'
    keeps: [broken.service]
    message:
      - when: not known(broken)
        text: "{answer_reason}"
      - when: broken.kind == 'namespace'
        text: "the namespace {broken.name} is listed on {host}, but cannot be entered: {broken.error}"
      - "{broken.name} exists on {host}, but cannot be read: {broken.error}"
    remedy:
      - when: broken.kind == 'namespace'
        text: >-
          Only its file is left. Run `ip netns delete {broken.name}` on {host}, which deletes that file. If the agent does not create the namespace again,
          restart it, which interrupts its traffic.
      - when: broken.error == 'Too many levels of symbolic links'
        text: Correct the symbolic link at {broken.name} on {host}.
      - Read `dmesg -T` on {host}, and repair or remount the file system that holds {broken.name}.
    report:
      label: broken files and namespaces
      proof: {module: midonet_facts -a gather_subset=host}
    explains:
      - checks: [bgp.namespace, bgp.process, bgp.ns.link, bgp.redundancy]
        join: server
        because: The BGP daemon cannot start without it.
        when: [{cause: broken.service, in: [bgp]}, {cause: status, in: [fail]}]
      - checks: [agent.config.files, agent.process.midolman, agent.process.uptime]
        join: same
        because: The service cannot use its files.
        when: [{cause: broken.service, in: [agent]}]
      - checks: [api.config.files, api.process]
        join: same
        because: The service cannot use its files.
        when: [{cause: broken.service, in: [api]}]
      - checks: [zookeeper.config.files, zookeeper.process, zookeeper.ruok, zookeeper.mode]
        join: same
        because: The service cannot use its files.
        when: [{cause: broken.service, in: [zookeeper]}]
      - checks: [cassandra.config.files, cassandra.process, cassandra.native_port]
        join: same
        because: The service cannot use its files.
        when: [{cause: broken.service, in: [cassandra]}]

  - id: underlay.resource.disk
    asserts: File systems that services write to have free space and inodes.
    subjects: fleet.used_filesystems
    subject: {kind: filesystem, name: mount}
    # What only ZooKeeper or Cassandra write to is covered by their own checks, with their own thresholds and remedies.
    where: "'system' in used_for or 'log' in used_for or 'agent' in used_for"
    fails_when: filesystem.used_ratio >= limit('underlay_disk_fail_ratio') or filesystem.inodes_used_ratio >= limit('underlay_disk_fail_ratio')
    warns_when: filesystem.used_ratio >= limit('underlay_disk_warn_ratio') or filesystem.inodes_used_ratio >= limit('underlay_disk_warn_ratio')
    keeps: [filesystem.inodes_used_ratio]
    unknown_reason: df did not report the use of space or inodes
    message:
      - when: filesystem.inodes_used_ratio > filesystem.used_ratio
        text: "{mount} has used {filesystem.inodes_used_ratio:.0%} of its inodes; it holds {used_for:words}"
      - "{mount} is {filesystem.used_ratio:.0%} full; it holds {used_for:words}"
    remedy:
      # A database's transaction logs look like old logs.
      - when: filesystem.inodes_used_ratio > filesystem.used_ratio and ('zookeeper' in used_for or 'cassandra' in used_for)
        text: >-
          Free inodes on {mount} of {host}; `du -x --inodes --max-depth 3 {mount} | sort -n | tail` shows what uses them. It holds a database:
          never delete its files by hand.
      - when: "'zookeeper' in used_for"
        text: >-
          Free up or extend {mount} on {host}; `du -xh --max-depth 2 {mount}` shows what uses the space. If that is ZooKeeper's data,
          `PATH=$PATH:/usr/share/zookeeper/bin:/usr/lib/zookeeper/bin:/opt/zookeeper/bin zkCleanup.sh -n 3` deletes all but the newest three
          snapshots; if ZooKeeper is installed elsewhere, add its bin directory.
          The log.* files are data too: never delete a database's files by hand.
      - when: "'cassandra' in used_for"
        text: >-
          Free up or extend {mount} on {host}; `du -xh --max-depth 2 {mount}` shows what uses the space. If that is Cassandra's snapshots, and
          they are not your backups, nodetool clearsnapshot deletes them. The commit log is data too: never delete a database's files by hand.
      - when: filesystem.inodes_used_ratio > filesystem.used_ratio
        text: Remove small files from {mount} on {host}. `du -x --inodes --max-depth 3 {mount} | sort -n | tail` shows where they are.
      - Free up or extend {mount} on {host}, starting with old logs. `du -xh --max-depth 2 {mount}` shows what uses the space.
    report:
      label: full disks
      caption: short of disk space
      proof: {run: 'df -h {name}; df -i {name}', output: underlay.filesystems, line: '\b([5-9]\d|100)% +{name}$'}
    causes:
      conclusive: true
    explains:
      - checks: [zookeeper.disk, zookeeper.process, zookeeper.mode]
        join: same
        because: ZooKeeper stops when it cannot write its transaction log.
        when: [{cause: used_for, contains_any: [zookeeper, log], or_missing: true}]
      # A voter that is running but not serving counts as down.
      - checks: [zookeeper.quorum, zookeeper.ruok]
        join: same
        because: A voter that cannot write its transaction log stops serving.
        when:
          - {cause: used_for, contains_any: [zookeeper, log], or_missing: true}
          - {failed: zookeeper.mode, where: cause.host}
      - checks: [cassandra.disk, cassandra.process]
        join: same
        because: Cassandra stops when it cannot write its commit log.
        when: [{cause: used_for, contains_any: [cassandra, log], or_missing: true}]
      - checks: [agent.process.uptime, agent.process.midolman, bgp.process]
        join: same
        because: The agent cannot write its logs and state.
        when:
          - {cause: used_for, contains_any: [agent, log, system], or_missing: true}
          # Unlike the databases, it preallocates nothing, and runs as long as any room is left.
          - &no_room
            any: [{cause: filesystem.used_ratio, at_least: 0.99, or_missing: true}, {cause: filesystem.inodes_used_ratio, at_least: 0.99}]
      - checks: [api.process]
        join: same
        because: The API server cannot write its logs and state.
        when: [{cause: used_for, contains_any: [log, system], or_missing: true}, *no_room]
      # cassandra.disk checks the same file system with other thresholds.
      - checks: [cassandra.native_port]
        join: same
        because: Cassandra logs write errors and stops serving.
        when: [{cause: used_for, contains_any: [cassandra, log], or_missing: true}]
      - checks: [agent.log.files]
        join: same
        because: The agent cannot write its log.
        when: [{cause: used_for, contains_any: [agent, log, system], or_missing: true}]
      - through: [no_space]
        because: Writes to a full disk fail.

  - id: underlay.resource.memory
    asserts: The host has free memory, and its services are not swapped out.
    subjects: facts.memory
    subject: {kind: host}
    # In bytes, because huge pages for VMs may take nearly all memory on purpose.
    warns_when: >-
      (available_bytes < limit('underlay_memory_low_mb') * 1048576 and available_ratio < 0.03)
      or (services_swapped_bytes > limit('underlay_memory_swapped_mb') * 1048576 and available_ratio < 0.1)
    info_when: available_ratio < 0.03 or services_swapped_bytes > limit('underlay_memory_swapped_mb') * 1048576
    message:
      - when: services_swapped_bytes > 0
        text: MidoNet's services have {services_swapped_bytes / 1048576:.0f} MB in swap, and {available_ratio:.0%} of the memory is available
      - only {available_bytes / 1048576:.0f} MB of memory ({available_ratio:.0%}) is available
    remedy:
      - when: services_swapped_bytes == 0
        text: Free memory on {host} (`ps aux --sort=-rss`), for example by moving VMs away.
      - Free memory on {host} (`ps aux --sort=-rss`), for example by moving VMs away. Then restart the services that were swapped out.
    report:
      label: hosts short of memory
      caption: short of memory
      proof: {run: vmstat 1 3}
    causes:
      # In GB, because two hosts never have exactly the same number of bytes in swap.
      circumstantial: [available_ratio, services_swapped_bytes / 1073741824]
    explains:
      - through: [stall, timeouts, lost_keepalives, no_local_answer]
        because: A service stalls while its memory is read back from disk.
      - checks: [underlay.kernel.messages]
        join: same
        because: Tasks hang and allocations fail while memory is short.
        when: [{effect: signatures, contains_any: [hung_task, allocation_failed]}]
      - checks: [underlay.link.drops, underlay.ping.quality, underlay.ping.server]
        join: centre
        from_warning: true
        because: The kernel drops packets when it has no memory for them.
        when: [{failed: overlay.datapath.lost, where: cause.host}]

  - id: underlay.resource.cpu
    asserts: The host gets enough CPU time, and no CPU is saturated by packet processing.
    subjects: facts.processors
    subject: {kind: host}
    skip_when: not known(delta)
    skip_reason: needs a second sample of the counters
    warns_when: delta.busiest_softirq_ratio >= 0.9 or delta.steal_ratio >= 2 * limit('underlay_cpu_wait_ratio')
    info_when: delta.busiest_softirq_ratio >= 0.7 or delta.steal_ratio >= limit('underlay_cpu_wait_ratio')
    message:
      - when: delta.busiest_softirq_ratio >= 0.7
        text: one CPU spends {delta.busiest_softirq_ratio:.0%} of its time on packets (softirq)
      - the hypervisor takes {delta.steal_ratio:.0%} of the CPU time (steal)
    remedy:
      - when: delta.busiest_softirq_ratio >= 0.7
        text: Spread the queues and interrupts of the network cards on {host} over more CPUs (ethtool -L, irqbalance).
      - Reserve CPUs for {host}, or move it to a less busy hypervisor.
    report:
      label: hosts short of CPU
      caption: short of CPU
      rate: true
      proof: {run: vmstat 1 3}
    causes:
      # The smaller share is normal, and differs between hosts.
      circumstantial: ['max(delta.busiest_softirq_ratio, delta.steal_ratio)']
    explains:
      - through: [stall, timeouts, lost_keepalives, no_local_answer]
        because: A service stalls while it waits for a CPU.
      - checks: [underlay.link.drops, underlay.ping.quality, underlay.ping.server]
        join: centre
        from_warning: true
        because: The CPU cannot keep up with incoming packets.

  - id: underlay.resource.iowait
    asserts: I/O wait is low.
    subjects: facts.processors
    subject: {kind: host}
    skip_when: not known(delta)
    skip_reason: needs a second sample of the counters
    # A backup does this, too.
    info_when: delta.iowait_ratio >= limit('underlay_cpu_wait_ratio')
    message: "the CPUs spend {delta.iowait_ratio:.0%} of their time in I/O wait"
    remedy: >-
      Find the busy disk on {host} (`iostat -x 1 3`) and the program that uses it (`iotop -b -o -n 3`). ZooKeeper's transaction log needs a disk of its own.
    report:
      label: busy disks
      rate: true
      proof: {run: vmstat 1 3}
    causes:
      circumstantial: [delta.iowait_ratio]
    explains:
      - through: [stall, timeouts, lost_keepalives, no_local_answer]
        because: A service stalls while it waits for its disk.
      - checks: [underlay.kernel.messages]
        join: same
        because: Tasks hang while they wait for the disk.
        when: [{effect: signatures, contains_any: [hung_task]}]

  - id: underlay.resource.load
    asserts: The host has CPU time to spare.
    subjects: facts.processors
    subject: {kind: host}
    skip_when: not known(delta)
    skip_reason: needs a second sample of the counters
    # With few CPUs, collecting the evidence keeps them busy by itself.
    info_when: count > 4 and delta.user_ratio + delta.system_ratio >= 0.95
    message: "all {count} CPUs are busy ({delta.user_ratio + delta.system_ratio:.0%})"
    remedy: Find the busy programs on {host} (`top -b -n 1 | head -n 20`). Move them away, or reserve CPUs for MidoNet's services.
    report:
      label: busy hosts
      caption: high load
      proof: {run: vmstat 1 3}
    causes:
      circumstantial: [count, delta.user_ratio + delta.system_ratio]
    explains:
      - through: [stall, timeouts, lost_keepalives, no_local_answer]
        because: A service stalls while it waits for a CPU.
