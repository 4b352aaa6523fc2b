---
# The actions of the datapath's flows.
checks:
  - id: overlay.flow.output_port
    asserts: Flows output only to ports that exist.
    guide: [G18]
    groups: [compute, gateway]
    subjects: facts.tunnels
    subject: {kind: host}
    skip_when: not known(seconds)
    skip_reason: needs a second sample of the flows
    fails_when: dead_ends.packets > 0
    message: "stale flows sent {dead_ends.packets} packets in {seconds:.0f} s to {dead_ends.ports}, which the datapath no longer has"
    remedy: Run `service midolman restart` on {host} to clear its flows. This briefly interrupts VM traffic.
    report:
      label: flows to missing ports
      # A very large flow table is only sampled. A sample that is missing is a gap of its own.
      covered_by: [agent.flows.topology, overlay.datapath.bound_ports]
      breaks: [connections]

  - id: overlay.flow.drops
    asserts: The agent drops little traffic from local ports.
    guide: [G18]
    groups: [compute, gateway]
    subjects: facts.tunnels
    subject: {kind: host}
    skip_when: not known(seconds)
    skip_reason: needs a second sample of the flows
    # Never a fault by itself: dropping is what security groups are for.
    info_when: drops.packets >= seconds
    message: "{host} dropped {drops.packets} packets in {seconds:.0f} s, from {drops.ports}"
    remedy: If this traffic should pass, find out why it doesn't with midonet.diagnostics.trace -e midonet_from=TAP -e midonet_to=ADDRESS.
    report:
      label: dropped traffic
      note: true
