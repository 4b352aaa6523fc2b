---
# The steps of MidoNet's Troubleshooting Guide, in our words and with our numbers. `also` names what covers a step besides checks.
Underlay:
  G01: {step: Cards have a link and work properly}
  G02: {step: Interfaces are up}
  G03: {step: Routes are right}
  G04: {step: Hosts can ping each other}
  G05: {step: The firewall passes MidoNet's protocols and ports}
  G06: {step: Try without the firewall, also: 'never done: it changes the host. The rules are evaluated instead (G05)'}
  G07: {step: SELinux and AppArmor block nothing}
  G08: {step: Try without SELinux or AppArmor, also: 'never done: it changes the host. Denials are read instead (G07)'}
  G09: {step: The openvswitch module fits the running kernel}
  G10: {step: The kernel modules are loaded}
  G11: {step: Clocks are synchronised}
  G12: {step: Time zones agree}
Overlay:
  G13: {step: A tunnel zone exists}
  G14: {step: 'Every agent host is a member, with the right address'}
  G15: {step: Hosts are alive}
  G16: {step: The tunnel port carries packets without errors or drops}
  G17: {step: The datapath has its ports and healthy counters}
  G18: {step: Flows match and forward what they should, also: '`flows_info`, `trace`'}
  G19: {step: Virtual ports are bound to the right hosts and interfaces}
  G20: {step: The MTU of VMs fits into the tunnels}
  G21: {step: VMs get the right MTU by DHCP}
Agents and NSDB:
  G22: {step: The agent logs no errors}
  G23: {step: Agents are connected to NSDB}
  G24: {step: ZooKeeper accepts connections}
  G25: {step: Cassandra accepts connections}
Virtual topology:
  G26: {step: Neutron and MidoNet hold the same objects}
  G27: {step: Security groups allow the traffic, also: '`trace` with `midonet_service`'}
Logs:
  G28: {step: The agent's log level, also: '`midonet_debug_minutes` raises it for a while'}
  G29: {step: The log of the cluster or API}
  G30: {step: The log level of the cluster or API}
BGP:
  G31: {step: The BGP namespaces exist}
  G32: {step: bgpd is running}
  G33: {step: bgpd listens on its ports}
  G34: {step: The namespace has its interfaces and addresses}
  G35: {step: Peers answer ARP}
  G36: {step: Capture BGP packets, also: '`trace` to the outside with `midonet_capture`'}
  G37: {step: The daemon's configuration is right}
  G38: {step: Sessions are established}
  G39: {step: Routes are learned and announced}
  G40: {step: The edge router is up and has an AS number}
  G41: {step: Its uplink port is up and plugged}
  G42: {step: Sessions are stable}
ZooKeeper:
  G43: {step: Servers respond to ruok}
  G44: {step: Servers perform well and have their clients}
  G45: {step: Dump the data, also: '`zookeeper_info`'}
VM connectivity:
  G46: {step: Find a VM's host and addresses, also: '`locate`'}
  G47: {step: Find its tap, also: '`locate`'}
  G48: {step: Capture packets on the tap, also: '`trace` with `midonet_capture`'}
  G49: {step: Watch the tap's counters, also: '`trace`'}
Tools, files and processes:
  G50: {step: midonet-cli reaches the API}
  G51: {step: mm-dpctl shows the datapath, also: '`datapath_info`'}
  G52: {step: Trace packets in the agent, also: '`trace` with `midonet_mm_trace`'}
  G53: {step: List interfaces and namespaces}
  G54: {step: Configuration and log files are in place}
  G55: {step: The services are running}
