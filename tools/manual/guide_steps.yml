---
# The steps of MidoNet's Troubleshooting Guide, in our words and with our numbers. Each has a `command`, or `why_none`.
# `also` names what covers a step besides checks and its command.
Underlay:
  G01:
    step: Cards have a link and work properly
    command: ansible all -b -m midonet.diagnostics.midonet_facts -a gather_subset=link_settings
  G02:
    step: Interfaces are up
    command: ansible all -b -m midonet.diagnostics.midonet_facts -a 'gather_subset=links query=links[].[name,admin_up,oper_state]'
  G03:
    step: Routes are right
    command: ansible all -b -m midonet.diagnostics.midonet_facts -a gather_subset=routes
  G04:
    step: Hosts can ping each other
    command: ansible compute:gateway -b -m midonet.diagnostics.ping_info -a peers=compute,gateway
  G05:
    step: The firewall passes MidoNet's protocols and ports
    command: ansible all -b -m midonet.diagnostics.firewall_info
  G06:
    step: Try without the firewall
    why_none: It would change the host. G05 reads the rules instead.
  G07:
    step: SELinux and AppArmor block nothing
    command: ansible all -b -m midonet.diagnostics.midonet_facts -a gather_subset=security
  G08:
    step: Try without SELinux or AppArmor
    why_none: It would change the host. G07 reads the denials instead.
  G09:
    step: The openvswitch module fits the running kernel
    command: ansible compute:gateway -b -m midonet.diagnostics.midonet_facts -a 'gather_subset=kernel query=kernel.[ovs_file,ovs_matches_running]'
  G10:
    step: The kernel modules are loaded
    command: ansible compute:gateway -b -m midonet.diagnostics.midonet_facts -a 'gather_subset=kernel query=kernel.[ovs_loaded,modules]'
  G11:
    step: Clocks are synchronised
    command: ansible all -b -m midonet.diagnostics.midonet_facts -a gather_subset=clock
  G12:
    step: Time zones agree
    command: ansible all -b -m midonet.diagnostics.midonet_facts -a 'gather_subset=clock query=clock.timezone'
Overlay:
  G13:
    step: A tunnel zone exists
    command: ansible 'api[0]' -b -m midonet.diagnostics.tunnel_zone_info
  G14:
    step: Every agent host is a member, with the right address
    command: ansible 'api[0]' -b -m midonet.diagnostics.tunnel_zone_info
  G15:
    step: Hosts are alive
    command: ansible 'api[0]' -b -m midonet.diagnostics.topology_info -a 'query=topology.hosts[].[name,alive]'
  G16:
    step: The tunnel port carries packets without errors or drops
    command: ansible compute:gateway -b -m midonet.diagnostics.datapath_info -a "query=datapath.ports[?ends_with(name,'-overlay')]"
  G17:
    step: The datapath has its ports and healthy counters
    command: ansible compute:gateway -b -m midonet.diagnostics.datapath_info
  G18:
    step: Flows match and forward what they should
    command: ansible HOST -b -m midonet.diagnostics.flows_info -a address=VM_ADDRESS
    also: '`trace`'
  G19:
    step: Virtual ports are bound to the right hosts and interfaces
    command: ansible compute:gateway -b -m midonet.diagnostics.host_bindings_info
  G20:
    step: The MTU of VMs fits into the tunnels
    command: ansible-playbook midonet.diagnostics.troubleshoot -b -e 'midonet_checks=*mtu*'
  G21:
    step: VMs get the right MTU by DHCP
    command: |-
      ansible 'compute[0]' -b -m midonet.diagnostics.midonet_facts -a 'gather_subset=agent query=agent.settings.dhcp_mtu_bytes'
      ansible 'api[0]' -b -m midonet.diagnostics.topology_info -a 'query=topology.bridges[].subnets[].[network,mtu]'  # if a subnet sets one
Agents and NSDB:
  G22:
    step: The agent logs no errors
    command: ansible compute:gateway -b -m midonet.diagnostics.midonet_facts -a 'gather_subset=agent query=agent.log'
  G23:
    step: Agents are connected to NSDB
    command: ansible compute:gateway -b -m midonet.diagnostics.nsdb_info
  G24:
    step: ZooKeeper accepts connections
    command: ansible compute:gateway -b -m midonet.diagnostics.nsdb_info -a query=nsdb.zookeeper
  G25:
    step: Cassandra accepts connections
    command: ansible compute:gateway -b -m midonet.diagnostics.nsdb_info -a query=nsdb.cassandra
Virtual topology:
  G26:
    step: Neutron and MidoNet hold the same objects
    command: ansible-playbook midonet.diagnostics.troubleshoot -b -e midonet_checks=topology.sync,topology.translation
  G27:
    step: Security groups allow the traffic
    command: ansible-playbook midonet.diagnostics.trace -b -e midonet_from=VM -e midonet_to=OTHER_VM -e midonet_service=tcp/22
Logs:
  G28:
    step: The agent's log level
    command: ansible compute:gateway -b -m midonet.diagnostics.midonet_facts -a 'gather_subset=agent query=agent.settings.log_level'
    also: '`midonet_debug_minutes` raises it for a while'
  G29:
    step: The log of the cluster or API
    command: ansible api -b -m midonet.diagnostics.midonet_facts -a 'gather_subset=api query=api.log'
  G30:
    step: The log level of the cluster or API
    command: |-
      ansible 'compute[0]' -b -m midonet.diagnostics.midonet_facts -a 'gather_subset=agent query=agent.settings.cluster_log_level'  # 5.x
      ansible api -b -m midonet.diagnostics.midonet_facts -a 'gather_subset=api query=api.config.log_level'  # up to 2015.06
BGP:
  G31:
    step: The BGP namespaces exist
    command: ansible gateway -b -m midonet.diagnostics.bgp_info -a 'query=bgp.routers[].namespace'
  G32:
    step: bgpd is running
    command: ansible gateway -b -m midonet.diagnostics.bgp_info -a 'query=bgp.routers[].[namespace,daemon_pids]'
  G33:
    step: bgpd listens on its ports
    command: ansible gateway -b -m midonet.diagnostics.midonet_facts -a 'gather_subset=sockets query=sockets[?namespace]'
  G34:
    step: The namespace has its interfaces and addresses
    command: ansible gateway -b -m midonet.diagnostics.bgp_info -a 'query=bgp.routers[].links'
  G35:
    step: Peers answer ARP
    command: ansible gateway -b -m midonet.diagnostics.bgp_info -a 'query=bgp.routers[].peers[].[address,neighbour_state]'
  G36:
    step: Capture BGP packets
    why_none: We do not capture BGP's own packets. G42 shows each session's messages and why it was last reset.
  G37:
    step: The daemon's configuration is right
    command: ansible gateway -b -m midonet.diagnostics.bgp_info -a 'query=bgp.routers[].configured'
  G38:
    step: Sessions are established
    command: ansible gateway -b -m midonet.diagnostics.bgp_info
  G39:
    step: Routes are learned and announced
    command: ansible gateway -b -m midonet.diagnostics.bgp_info -a 'query=bgp.routers[].routes.table'
  G40:
    step: The edge router is up and has an AS number
    command: ansible 'api[0]' -b -m midonet.diagnostics.topology_info -a 'query=topology.routers[].[name,admin_up,asn]'
  G41:
    step: Its uplink port is up and plugged
    command: ansible 'api[0]' -b -m midonet.diagnostics.topology_info -a "query=topology.ports[?role=='uplink'].[address,admin_up,active]"
  G42:
    step: Sessions are stable
    command: ansible gateway -b -m midonet.diagnostics.bgp_info -a 'query=bgp.routers[].sessions'
ZooKeeper:
  G43:
    step: Servers respond to ruok
    command: ansible zookeeper -b -m midonet.diagnostics.zookeeper_info -a query=zookeeper.ruok
  G44:
    step: Servers perform well and have their clients
    command: ansible zookeeper -b -m midonet.diagnostics.zookeeper_info -a 'query=zookeeper.[mode,latency_ms,outstanding,clients]'
  G45:
    step: Dump the data
    command: ansible 'zookeeper[0]' -b -m midonet.diagnostics.topology_info -a query=topology
VM connectivity:
  G46:
    step: Find a VM's host and addresses
    command: ansible-playbook midonet.diagnostics.locate -b -e midonet_vm=VM
  G47:
    step: Find its tap
    command: ansible 'api[0]' -b -m midonet.diagnostics.topology_info -a port=PORT_UUID
    also: '`locate`'
  G48:
    step: Capture packets on the tap
    command: ansible-playbook midonet.diagnostics.trace -b -e midonet_from=VM -e midonet_to=OTHER_VM -e midonet_capture=true
  G49:
    step: Watch the tap's counters
    command: ansible HOST -b -m midonet.diagnostics.midonet_facts -a "gather_subset=links query=links[?starts_with(name,'tap')].[name,rx_packets,tx_packets]"
    also: '`trace`'
Tools, files and processes:
  G50:
    step: midonet-cli reaches the API
    command: ansible api -b -m midonet.diagnostics.midonet_facts -a 'gather_subset=api query=api.[answers,login]'
  G51:
    step: mm-dpctl shows the datapath
    command: ansible compute:gateway -b -m midonet.diagnostics.datapath_info
  G52:
    step: Trace packets in the agent
    command: ansible-playbook midonet.diagnostics.trace -b -e midonet_from=VM -e midonet_to=OTHER_VM -e midonet_mm_trace=true
  G53:
    step: List interfaces and namespaces
    command: ansible all -b -m midonet.diagnostics.midonet_facts -a 'gather_subset=links,bgp query=[links[].name,bgp.namespaces]'
  G54:
    step: Configuration and log files are in place
    command: ansible all -b -m midonet.diagnostics.midonet_facts -a gather_subset=files
  G55:
    step: The services are running
    command: ansible all -b -m midonet.diagnostics.midonet_facts -a gather_subset=processes
