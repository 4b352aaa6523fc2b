---
# The packets that the agent handles, and the flows that it installs.
checks:
  - id: agent.packets.processed
    asserts: The agent handles the packets that match no flow.
    subjects: fleet.packet_processing
    subject: {kind: host}
    rests_on: []
    keeps: [needs_watch]
    none_reason: the run has no agent host
    skip_when: activity == 'not_shown'
    skip_reason: the agent's traffic shows neither that it works nor that it does not
    fails_when: activity in ['stalled', 'abandoning', 'frozen']
    unknown_when: activity == 'just_frozen'
    info_when: activity == 'no_result'
    message:
      fail:
        - when: activity == 'stalled'
          text: the agent on {host} processed none of the {packets} packets that it got in {seconds:.0f} s, so no new connection works there
        - when: activity == 'abandoning'
          text: the agent on {host} drops every new packet after an error or a timeout ({packets} in {seconds:.0f} s), so no new connection works there
        - >-
          the agent on {host} handles no packets, so no new connection works there; it got {packets} in {seconds:.0f} s, sent none on, and neither
          added nor expired a flow
      unknown: the agent on {host} got {packets} packets in {seconds:.0f} s and shows no sign of handling them
      info: the agent on {host} got {packets} packets in {seconds:.0f} s and sent next to none on
    remedy:
      fail: >-
        Read the end of /var/log/midolman/midolman.log on {host}. If nothing explains it, run `service midolman restart` on {host}, which
        interrupts the VM traffic that still flows.
      info: Rules may drop them. midonet.diagnostics.connectivity tests the agent with packets of its own.
      unknown: Test the agent with midonet.diagnostics.connectivity, and read the end of /var/log/midolman/midolman.log on {host}.
    report:
      label: agents that handle no packets
      caption: agent handles no packets
      stops_service: true
      needed_for: [tunnels, connections, outside, dhcp, metadata]
      note: true
      volatile: [activity, needs_watch]
      proof:
        run: grep -e notifications -e packetsProcessed /var/log/midolman/*.metrics.log | cut -d, -f1-3 | tail
        run_legacy: mm-dpctl --show-dp midonet
        look_for: notifications or Misses that grow, while packetsProcessed or Flows stand still
        output: overlay.datapath
        line: Flows|Misses
    causes:
      effect: true
      explained_like: [connectivity.agent.forwarding]
    explains:
      - through: [idle_agent]
        because: Every packet without a flow waits for the agent.
      - checks: [overlay.tunnel.traffic, bgp.neigh, bgp.session, bgp.session.stable]
        join: same
        because: Every packet without a flow waits for the agent.
      - checks: [overlay.tunnel.delivery]
        join: pair
        because: The agent installs no flows for new tunnel packets.
      - checks: [agent.flows.topology]
        join: same
        because: The agent removes no outdated flows.

  - id: agent.flows.topology
    asserts: The sampled flows of the agent do what the virtual topology says.
    subjects: fleet.revalidated_flows
    subject: {kind: flow, name: interface, key: ending}
    suspects: {traffic: [minion], unless: changed}
    rests_on: [interface, ending, path]
    keeps: [source, destination, vm_ports, may_linger, sampled_at, outdated_at, traffic]
    none_reason: the run has no agent host
    skip_when: confirmed == 0 and actual == ''
    skip_reason: no flow that forwards packets could be compared with the topology
    fails_when: actual != '' and not outvotes_us
    unknown_when: outvotes_us
    message:
      fail:
        - "the agent on {host} has missed a change: {actual}, but {expected}; {changed}"
        - "the agent on {host} does not follow the topology: {actual}, but {expected}"
      unknown:
        - when: is_answered
          text: "the model and the traffic disagree: new connections on {host} are answered; {actual}, but by this collection's simulation {expected}"
        - >-
          this collection's simulator may be wrong: at least three agents contradict it in the same way, and none agrees with it.
          On {host}, {actual}, but {expected}
    remedy:
      fail: Run `service midolman restart` on {host}, which makes it read the topology again, and interrupts the traffic of its VMs.
      unknown: Leave the agents running. Check this traffic with midonet.diagnostics.trace and midonet_mm_trace, and report it with an anonymised record.
    report:
      label: flows against the topology
      caption: flows contradict the topology
      breaks: [connections, changes]
      merges_healthy: true
      volatile: [confirmed, source, destination, actual, expected, path, changed, is_answered, may_linger, sampled_at, outdated_at, traffic]
      proof:
        run: mm-dpctl datapath --dump midonet | grep -F -A 7 NetworkDst={destination},
        run_legacy: mm-dpctl --dump-dp midonet | grep -F -A 12 -e dst={destination}, -e tip={destination},
        look_for: where the flows from {source} lead; one without Output drops its packets
        output: overlay.flow_sample
        line: ' {source} .* {destination} '
    explains:
      - checks: [overlay.flow_state.delivery]
        join: pair
        because: An agent with an outdated topology sends flow state to the wrong hosts, or does not use it.
      - checks: [agent.bindings.port_active, overlay.datapath.bound_ports, vm.tap.datapath, overlay.flow.output_port, connectivity.agent.port]
        join: same
        because: The agent does not notice changes.
      - checks: [overlay.tunnel.destination]
        join: same
        because: The agent sends packets to where a port used to be.

  - id: agent.connections.replies
    asserts: Connections that the host's VMs open get replies.
    subjects: fleet.new_connections
    subject: {kind: host}
    none_reason: no VM has opened a sampled connection to another host
    skip_when: completed == 0 and failed == 0
    skip_reason: the sampled flows do not show whether there were replies
    info_when: completed == 0
    message: none of {failed} sampled connections from {host} got a reply
    remedy: Their servers may be down. midonet.diagnostics.connectivity tests the agent with packets of its own.
    report:
      label: connections without replies
      shows: {connections: replies to VM traffic}
      volatile: [completed, failed]
      proof: {module: datapath_info, output: overlay.flow_sample}

  - id: agent.flows.replayed
    asserts: The report says how many flows were compared with the topology.
    subjects: fleet.flow_counts
    subject: {kind: fleet}
    skip_when: installed == 0
    skip_reason: no flows were sampled
    info_when: installed > 0
    message:
      - when: replayed == agreeing + undecided
        text: "Replayed {replayed} of {installed} flows: {agreeing} agree with the topology, {undecided} undecided"
      - "Replayed {replayed} of {installed} flows: {agreeing} agree with the topology, {undecided} undecided, {replayed - agreeing - undecided} suspected"
    report:
      label: replayed flows
      statistics: true
      volatile: [installed, replayed, agreeing, undecided]
