---
# The commands of the overlay layer.
commands:
  - id: overlay.datapath
    label: the datapath query
    describes: >-
      The kernel datapath with its ports and counters, and flow totals per tunnel peer. Totals are skipped above 100,000 flows.
      Python queries the kernel directly; only if that fails is mm-dpctl started.
    groups: [compute, gateway]
    rounds: [1, 2]
    command: |
      run_python "$(include read_datapath.py)" show 2>/dev/null ||
        c_either 'show_datapath --show-dp --dump-dp' 'show_datapath "datapath --show" "datapath --dump"'
    lane: slow
    timeout: 25
    cap: 1048576
    redact: java_tool

  - id: overlay.upcalls
    label: the query of upcall settings
    describes: The user features of the kernel datapaths, which decide where upcalls go. Needs Python 2.7 or 3 on the host.
    groups: [compute, gateway]
    command: run_python "$(include read_datapath.py)" features
    timeout: 10
    cap: 16384
    only_for: [overlay]
    redact: table

  - id: overlay.flow_sample
    label: the sample of flows
    describes: >-
      Up to 200 flows from local ports, with the addresses and ports of their first packets, what the agent decided, and how many TCP
      handshakes completed. Needs Python 2.7 or 3 on the host.
    groups: [compute, gateway]
    needs: [sample_size]
    command: run_python "$(include sample_flows.py)" "$sample_size $sample_addresses"
    timeout: 15
    cap: 65536
    only_for: [overlay, agent, bgp]
    redact: table

  - id: overlay.path
    label: the sample of the VMs' flows
    describes: >-
      The flows between two VMs and the counters of all interfaces, sampled twice, five seconds apart. Only used by trace and locate.
      Python queries the kernel directly; only if that fails is mm-dpctl started.
    groups: [compute, gateway]
    rounds: [2]
    needs: [path_from, path_to, path_peers, path_dump]
    command: path_flows "$(include read_datapath.py)"
    lane: slow
    timeout: 27
    cap: 1048576
    # Not java_tool: the command keeps only flows.
    redact: table

  - id: overlay.open_vswitch
    label: the bridge list
    describes: Open vSwitch bridges and Linux bridges, if their tools are installed.
    groups: [compute, gateway]
    cost: heavy
    command: |
      if command -v ovs-vsctl >/dev/null; then
        section bridges
        ovs-vsctl --timeout=4 show
      fi
      if command -v brctl >/dev/null && is_loaded bridge; then
        section linux_bridges
        brctl show
      fi
    lane: slow
    timeout: 8
    cap: 262144
    redact: table
