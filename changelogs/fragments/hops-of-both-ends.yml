---
breaking_changes:
  - The new check ``underlay.link.arp`` reports ARP that is switched off, except on the interface ``metadata``. Move a waiver of
    ``underlay.neigh.static`` for that setting to the new check.
  - For custom checks, ``fleet.held_ports`` replaces ``taken_udp_ports`` of ``fleet.agent_settings``, and ``fleet.taken_links`` has the
    ``taken_by`` of ``fleet.used_links``.
minor_changes:
  - A loss between two hosts is explained by a setting on an interface of either end that carries this traffic. If none explains it, its fix
    begins with what is unusual there.
  - The check ``underlay.link.standalone`` reports an interface that carries the host's own address and is bound to a virtual port. That port
    is not counted as a VM.
  - The check ``underlay.port.conflict`` names the process, or the VXLAN or Geneve device, that holds a port of the agent's tunnels,
    recirculation, NAT64, JMX, statistics, flow state or metadata proxy.
bugfixes:
  - A fault of the interface that leads to ZooKeeper no longer explains lost tunnel packets on another, or the reverse.
  - A program on a tunnel's UDP port no longer explains a stopped agent, which waits for that port and does not exit.
  - A BGP session that is down names the wrong password also in the wording of newer kernels.
