---
# All commands but the first are the opt-in tools of locate and trace (docs/tasks/a-cannot-reach-b.md):
# each arms its own undo on the host before it changes anything.
commands:
  - id: vm.libvirt
    label: the list of libvirt's VMs
    describes: Name, project, state and interfaces of each VM, from libvirt's files. Needs root, and does not query the daemon.
    groups: [compute]
    script: libvirt.sh
    lane: slow
    timeout: 25
    cap: 2097152
    redact: fields

  - id: vm.debug
    label: the switch to debug logging
    describes: With midonet_debug_minutes only. Sets this agent's log level to DEBUG; a timer on the host restores it.
    groups: [compute, gateway]
    effect: changes
    needs: [debug_minutes]
    script: debug.sh
    lane: slow
    java: true
    timeout: 26
    redact: java_tool

  - id: vm.mm_trace
    label: the agent's tracer
    describes: With midonet_mm_trace only. Adds a tracer for about 20 packets between two VMs.
    groups: [compute, gateway]
    effect: changes
    needs: [tool_run, tracer_match]
    script: mm_trace.sh
    java: true
    timeout: 24
    redact: java_tool

  - id: vm.capture
    label: the packet capture
    describes: >-
      With midonet_capture only. Starts tcpdump for the traffic between two VMs on their taps, the tunnel interface and uplinks: at most 1000
      packets and 60 seconds each, headers only.
    groups: [compute, gateway]
    effect: changes
    needs: [tool_run, capture_points, capture_from, capture_to, capture_service]
    script: capture.sh
    timeout: 15
    redact: table

  - id: vm.probe
    label: the injected probe
    describes: >-
      With midonet_probe only. Writes two pings or TCP SYNs a second into the tap of a VM, with the other VM as their sender, so that the VM
      replies along the path. Needs Python on the host.
    groups: [compute, gateway]
    effect: changes
    needs: [tool_run, probe_packets]
    script: probe.sh
    redact: table

  - id: vm.ask
    label: the probe of the VM
    describes: >-
      With midonet_probe only. Writes ARP probes, pings and TCP SYNs into the tap of a VM, each at most six times, and reads its
      answers there. Needs Python on the host.
    groups: [compute, gateway]
    effect: changes
    needs: [probe_packets]
    command: run_python "$(include probe_vm.py)" "$probe_packets"
    timeout: 10
    redact: table

  - id: vm.undo
    label: the read-out of the opt-in tools
    describes: After the opt-in tools only. Prints their results, undoes all but the debug logging at once, and lists what is left.
    groups: [compute, gateway]
    effect: changes
    needs: [tool_run]
    script: undo.sh
    timeout: 20
    cap: 2097152
    redact: table
