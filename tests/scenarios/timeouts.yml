---
# A command that timed out leaves a run healthy if other evidence shows the same, but never hides a fault.
# Counters need two samples, one from each round, and only they show some losses.

first-datapath-sample:
  about: the first sample of a datapath timed out, so it has no counters
  base: demo-healthy
  edits:
    - {hosts: [compute1], command: overlay.datapath, rounds: [1], failure: timeout}
  truth: {outcome: incomplete}

second-datapath-sample:
  about: the second sample of a datapath timed out, so it has no counters
  base: demo-healthy
  edits:
    - {hosts: [compute1], command: overlay.datapath, rounds: [2], failure: timeout}
  truth: {outcome: incomplete}

first-datapath-sample-made-up-for:
  about: the first sample of a datapath timed out, and a confirmation round has both
  base: demo-healthy
  confirmation_rounds: 1
  edits:
    - {hosts: [compute1], command: overlay.datapath, readings: [0], rounds: [1], failure: timeout}
  truth: {outcome: healthy}

second-datapath-sample-made-up-for:
  about: the second sample of a datapath timed out, and a confirmation round has both
  base: demo-healthy
  confirmation_rounds: 1
  edits:
    - {hosts: [compute1], command: overlay.datapath, readings: [0], rounds: [2], failure: timeout}
  truth: {outcome: healthy}

one-datapath-sample-in-each-collection:
  about: one sample of a datapath timed out, and the other one does in the confirmation round
  base: demo-healthy
  confirmation_rounds: 1
  edits:
    - {hosts: [compute1], command: overlay.datapath, readings: [0], rounds: [1], failure: timeout}
    - {hosts: [compute1], command: overlay.datapath, readings: [1], rounds: [2], failure: timeout}
  truth: {outcome: incomplete}

datapath-sample-and-then-a-peers:
  about: one sample of a datapath timed out, and one of its tunnel peer's does in the confirmation round
  base: demo-healthy
  confirmation_rounds: 1
  edits:
    - {hosts: [compute1], command: overlay.datapath, readings: [0], rounds: [2], failure: timeout}
    - {hosts: [gw1], command: overlay.datapath, readings: [1], rounds: [2], failure: timeout}
  truth: {outcome: incomplete}

both-datapath-samples:
  about: both samples of a datapath timed out
  base: demo-healthy
  edits:
    - {hosts: [compute1], command: overlay.datapath, failure: timeout}
  truth: {outcome: incomplete}

first-list-of-links:
  about: the first list of links timed out, and the second stands in for it
  base: demo-healthy
  edits:
    - {hosts: [compute1], command: underlay.ip_link, rounds: [1], failure: timeout}
  truth: {outcome: healthy}

second-list-of-links:
  about: the second list of links timed out, so no counter shows the tunnels working
  base: demo-healthy
  edits:
    - {hosts: [compute1], command: underlay.ip_link, rounds: [2], failure: timeout}
  truth: {outcome: healthy, functions: {tunnels: not_tested}}

second-list-of-links-made-up-for:
  about: the second list of links timed out, and a confirmation round has the counters
  base: demo-healthy
  confirmation_rounds: 1
  edits:
    - {hosts: [compute1], command: underlay.ip_link, readings: [0], rounds: [2], failure: timeout}
  truth: {outcome: healthy, functions: {tunnels: seen_working}}

processes-of-an-agent-that-makes-flows:
  about: the list of processes timed out, but new flows show that the agent runs
  base: demo-healthy
  edits:
    - {hosts: [compute1], command: agent.processes, failure: timeout}
  truth: {outcome: healthy}

processes-of-an-agent-that-shows-no-work:
  about: the list of processes timed out, and neither flows nor counters show that the agent runs
  base: demo-healthy
  edits:
    - {hosts: [compute1], command: agent.processes, failure: timeout}
    - {hosts: [compute1], command: overlay.flow_sample, stdout: "0 of 0 flows\n"}
    - {hosts: [compute1], command: overlay.datapath, rounds: [1], failure: timeout}
  truth: {outcome: incomplete}

processes-and-no-metadata-proxy:
  about: the list of processes timed out, and nothing listens on the metadata port
  base: demo-healthy
  edits:
    - {hosts: [compute1], command: agent.processes, failure: timeout}
    - {hosts: [compute1], command: underlay.sockets, remove_lines: ':9697 '}  # the metadata proxy does not listen
  truth: {outcome: incomplete}

sessions-of-a-live-agent:
  about: the list of an agent's ZooKeeper sessions timed out, but NSDB shows the agent as alive
  base: demo-healthy
  edits:
    - {hosts: [compute1], command: nsdb.sessions, failure: timeout}
  truth: {outcome: healthy}

sessions-of-the-api-server:
  about: the list of the API server's ZooKeeper sessions timed out, and nothing else shows them
  base: demo-healthy
  edits:
    - {hosts: [controller], command: nsdb.sessions, failure: timeout}
  truth: {outcome: incomplete}

small-pings-while-large-ones-are-answered:
  about: the small pings timed out, and the full-size ones are answered
  base: demo-healthy
  edits:
    - {hosts: [compute1], command: underlay.ping, failure: timeout}
  truth: {outcome: healthy}

small-pings-while-large-ones-are-lost:
  about: the small pings timed out, and the full-size ones are lost
  base: demo-healthy
  edits:
    - {hosts: [compute1], command: underlay.ping, failure: timeout}
    - {hosts: [compute1], command: underlay.ping_full_size, regex: [['[1-9]\d* received, 0%', '0 received, 100%']]}
  truth: {outcome: incomplete}

sockets:
  about: the list of sockets timed out
  base: demo-healthy
  edits:
    - {hosts: [compute1], command: underlay.sockets, failure: timeout}
  truth: {outcome: incomplete}

sockets-made-up-for:
  about: the list of sockets timed out, and a confirmation round has it
  base: demo-healthy
  confirmation_rounds: 1
  edits:
    - {hosts: [compute1], command: underlay.sockets, readings: [0], failure: timeout}
  truth: {outcome: healthy}

sockets-twice:
  about: the list of sockets timed out, also in the confirmation round
  base: demo-healthy
  confirmation_rounds: 1
  edits:
    - {hosts: [compute1], command: underlay.sockets, failure: timeout}
  truth: {outcome: incomplete}

sockets-show-a-fault-later:
  about: the list of sockets timed out, and that of the confirmation round lacks the metadata proxy
  base: demo-healthy
  confirmation_rounds: 1
  edits:
    - {hosts: [compute1], command: underlay.sockets, readings: [0], failure: timeout}
    - {hosts: [compute1], command: underlay.sockets, readings: [1], remove_lines: ':9697 '}  # the metadata proxy does not listen
  truth: {outcome: faults}

processes-of-a-stalled-agent:
  about: an agent processes no packets, and its list of processes timed out
  base: cloud2-agent-stalled
  edits:
    - {hosts: [compute1], command: agent.processes, failure: timeout}
  truth: {outcome: faults, causes: [agent.packets.processed@*], most_causes: 1}

first-sample-of-a-deleted-datapath:
  about: a datapath is deleted, which the second sample shows without counters
  base: neutron-datapath-deleted
  edits:
    - {hosts: [hv1], command: overlay.datapath, rounds: [1], failure: timeout}
  truth: {outcome: faults, causes: [overlay.datapath.exists@*], most_causes: 1}

first-sample-of-a-broken-tunnel:
  about: a tunnel is broken, which only counters show, and their first sample timed out
  base: ha-tunnel-between-gateways
  edits:
    - {hosts: [gw1], command: overlay.datapath, rounds: [1], failure: timeout}
  truth: {outcome: incomplete}

first-sample-of-a-broken-tunnel-made-up-for:
  about: a tunnel is broken, the first sample of the counters timed out, and confirmation rounds have both
  base: ha-tunnel-between-gateways
  confirmation_rounds: 2
  edits:
    - {hosts: [gw1], command: overlay.datapath, readings: [0], rounds: [1], failure: timeout}
  truth: {outcome: faults}

second-sample-of-a-broken-tunnel:
  about: a tunnel is broken, which only counters show, and their second sample timed out
  base: ha-tunnel-between-gateways
  edits:
    - {hosts: [gw1], command: overlay.datapath, rounds: [2], failure: timeout}
  truth: {outcome: incomplete}

second-sample-of-a-broken-tunnel-made-up-for:
  about: a tunnel is broken, the second sample of the counters timed out, and confirmation rounds have both
  base: ha-tunnel-between-gateways
  confirmation_rounds: 2
  edits:
    - {hosts: [gw1], command: overlay.datapath, readings: [0], rounds: [2], failure: timeout}
  truth: {outcome: faults}

first-sample-of-a-hung-agent:
  about: an agent handles no packets, which only counters show, and their first sample timed out
  base: cloud-agent-handles-no-packets
  edits:
    - {hosts: [compute1], command: overlay.datapath, rounds: [1], failure: timeout}
  truth: {outcome: incomplete}

first-sample-of-a-hung-agent-made-up-for:
  about: an agent handles no packets, the first sample of the counters timed out, and confirmation rounds have both
  base: cloud-agent-handles-no-packets
  confirmation_rounds: 2
  edits:
    - {hosts: [compute1], command: overlay.datapath, readings: [0], rounds: [1], failure: timeout}
  truth: {outcome: faults}

second-sample-of-a-hung-agent:
  about: an agent handles no packets, which only counters show, and their second sample timed out
  base: cloud-agent-handles-no-packets
  edits:
    - {hosts: [compute1], command: overlay.datapath, rounds: [2], failure: timeout}
  truth: {outcome: incomplete}

second-sample-of-a-hung-agent-made-up-for:
  about: an agent handles no packets, the second sample of the counters timed out, and confirmation rounds have both
  base: cloud-agent-handles-no-packets
  confirmation_rounds: 2
  edits:
    - {hosts: [compute1], command: overlay.datapath, readings: [0], rounds: [2], failure: timeout}
  truth: {outcome: faults}

half-of-the-connections-listed:
  about: the list of compute1's connections timed out after one line, which is not about ZooKeeper
  guards_against: the output of a command that did not finish is taken for complete
  base: demo-healthy
  edits:
    - hosts: [compute1]
      command: nsdb.sessions
      failure: timeout
      stdout: "0 0 127.0.0.1:45212 127.0.0.1:7200 users:((\"java\",pid=1234,fd=45))\n"
  truth: {outcome: healthy, causes: [], not_checked: [nsdb.zookeeper.session]}

half-of-the-interfaces-listed-and-one-is-down:
  about: both lists of gw1's interfaces timed out, but they show that its uplink is down
  why: unfinished output still proves what it shows
  base: demo-healthy
  edits:
    - {hosts: [gw1], command: underlay.ip_link, regex: [['(eth1: <.*),UP,LOWER_UP', '\1'], ['(?s)^\d+: tap.*', '']], state: timeout, exit_code: 143}
  truth: {outcome: faults, first_cause: underlay.link.admin_up@gw1}

# ---- a command that times out every time

list-of-guests-every-time:
  about: shared storage hangs, and with it the list of compute1's VMs
  base: demo-healthy
  confirmation_rounds: 1
  edits:
    - {hosts: [compute1], command: vm.libvirt, failure: timeout}
  truth:
    outcome: incomplete
    vms: {fine: 3, unknown: 3}
    screen_says: [a larger midonet_host_deadline, -e midonet_skip_evidence=vm.libvirt]

firewall-listing-every-time:
  about: compute1's firewall rejects metadata requests, and its listing times out
  base: cloud-metadata-rejected-by-firewall
  edits:
    - {hosts: [compute1], command: underlay.firewall, failure: timeout}
  truth: {outcome: incomplete, functions: {metadata: unknown}}

firewall-listing-every-time-for-locate:
  about: the listing of the firewall times out on the VM's host
  base: nova-healthy
  playbook: locate
  vars: {midonet_vm: acme/web1}
  edits:
    - {hosts: [compute1], command: underlay.firewall, failure: timeout}
  truth: {outcome: incomplete, screen_says: [a larger midonet_host_deadline]}

firewall-listing-fails:
  about: compute1's firewall rejects metadata requests, and its listing crashes
  base: cloud-metadata-rejected-by-firewall
  edits:
    - {hosts: [compute1], command: underlay.firewall, stdout: '', stderr: "Segmentation fault\n", exit_code: 139, state: failed}
  truth: {outcome: incomplete, screen_says: [-e midonet_skip_evidence=underlay.firewall], screen_never_says: [midonet_host_deadline]}

kernel-log-is-closed:
  about: compute1 is a container, in which not even root may read the kernel's log
  base: demo-healthy
  edits:
    - hosts: [compute1]
      command: underlay.kernel_log
      stdout: ''
      stderr: "dmesg: read kernel buffer failed: Operation not permitted\n"
      exit_code: 1
      state: failed
  truth: {outcome: healthy, not_checked: [underlay.kernel.messages]}

firewall-listing-once:
  about: the listing of compute1's firewall timed out, and a confirmation round has it
  base: demo-healthy
  confirmation_rounds: 1
  edits:
    - {hosts: [compute1], command: underlay.firewall, readings: [0], failure: timeout}
  truth: {outcome: healthy}

firewall-listing-only-in-the-round:
  about: the listing of compute1's firewall timed out in a confirmation round only
  base: demo-healthy
  confirmation_rounds: 1
  edits:
    - {hosts: [compute1], command: underlay.firewall, readings: [1], failure: timeout}
  truth: {outcome: healthy}

full-size-pings-every-time:
  about: the switch drops packets above 1400 bytes, and the full-size pings time out
  base: cloud-path-mtu-1400
  edits:
    - {hosts: [compute1, gw1], command: underlay.ping_full_size, failure: timeout}
  truth: {outcome: incomplete, functions: {tunnels: unknown}}

time-daemon-every-time:
  about: the query of the time daemon times out, and its checks cannot show a broken function
  base: demo-healthy
  edits:
    - {hosts: [compute1], command: underlay.time_daemon, failure: timeout}
  truth: {outcome: healthy}

# ---- a command that lacks memory, or fails after printing something

no-memory-for-the-ring:
  about: no Cassandra host has the memory to run nodetool status
  base: lab
  edits:
    - {hosts: [cas1, cas2], command: cassandra.nodetool_status, failure: no_memory}
  truth: {outcome: incomplete, screen_says: [free some memory], screen_never_says: [midonet_host_deadline]}

no-memory-for-the-details-of-cassandra:
  about: cas1 lacks the memory for nodetool's detailed report, whose checks cannot show a broken function
  base: lab
  edits:
    - {hosts: [cas1], command: cassandra.nodetool_details, failure: no_memory}
  truth: {outcome: healthy}

firewall-listing-fails-after-its-heading:
  about: compute1's firewall rejects metadata requests, and its listing crashes after printing only a heading
  base: cloud-metadata-rejected-by-firewall
  edits:
    - {hosts: [compute1], command: underlay.firewall, stdout: "### nft\n", stderr: "Segmentation fault\n", exit_code: 139, state: failed}
  truth: {outcome: incomplete, screen_says: [-e midonet_skip_evidence=underlay.firewall], screen_never_says: [midonet_host_deadline]}

firewall-listing-fails-after-its-heading-once:
  about: the listing of compute1's firewall crashed after printing only a heading, and a confirmation round has it
  base: demo-healthy
  confirmation_rounds: 1
  edits:
    - hosts: [compute1]
      command: underlay.firewall
      readings: [0]
      stdout: "### nft\n"
      stderr: "Segmentation fault\n"
      exit_code: 139
      state: failed
  truth: {outcome: healthy}

firewall-listing-is-whole-and-exits-with-an-error:
  about: the listing of compute1's firewall is complete, and its last part exits with 1
  base: demo-healthy
  edits:
    - {hosts: [compute1], command: underlay.firewall, exit_code: 1, state: failed}
  truth: {outcome: healthy}
