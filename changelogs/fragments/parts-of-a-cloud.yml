---
minor_changes:
  - >-
    Metadata is checked on compute hosts: the interface ``metadata``, the proxy's listener, the firewall, a connection to Nova, and hosts on which it
    is switched off. Records now keep ``nova_metadata_url``, without any login in it.
  - Every bound interface must exist, whatever its name. Its virtual port tells whether it belongs to a VM, a service container or an uplink.
  - An uplink that leads through its own host needs a route, ``ip_forward`` and an open FORWARD chain (``bgp.uplink.forwarding``).
  - Packets that leave by the uplinks without any coming back are a fault.
  - >-
    Bonds, teams and the cards of Open vSwitch are checked by the carrier of each member. Repeated failovers, a bond that still sends over a dead
    member, and an unmet ``min_links`` are reported.
  - New checks name ovs-vswitchd when the datapath is gone, IPsec policies that apply to tunnels, and disconnected hardware VTEPs.
