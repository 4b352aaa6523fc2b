"""The objects of the REST API: their fields, in the order in which the real API writes them.

    name            a field; null where an object has none
    name=VALUE      the same, with another value than null
    name?           a field that is left out where an object has none
    name@PATH       a link: PATH below the API's root, with fields of the object in braces; null where one of them is null
    …#2             only from this version of the media type on
    …#1-2           only in these versions

What COMMON says of a name is not repeated. MidoNet writes some fields twice.
"""

COMMON = """
adminStateUp=true active=false learned=false floodingProxyWeight=1 inboundMirrorIds=[] outboundMirrorIds=[]
inboundFilter@chains/{inboundFilterId} outboundFilter@chains/{outboundFilterId} loadBalancer@load_balancers/{loadBalancerId}
host@hosts/{hostId} port@ports/{portId} router@routers/{routerId} peer@ports/{peerId} tunnelZone@tunnel_zones/{tunnelZoneId}
hostInterfacePort@hosts/{hostId}/ports/{id} link@ports/{id}/link portGroups@ports/{id}/port_groups bgps@ports/{id}/bgps
"""

_CONDITION_OLD = """
nwDstAddress nwDstLength=0 nwSrcAddress nwSrcLength=0 condInvert=false matchForwardFlow=false matchReturnFlow=false
inPorts=[] invInPorts=false outPorts=[] invOutPorts=false portGroup invPortGroup=false
ipAddrGroupSrc invIpAddrGroupSrc=false ipAddrGroupDst invIpAddrGroupDst=false traversedDevice invTraversedDevice=false
dlType invDlType=false dlSrc dlSrcMask#2 invDlSrc=false dlDst dlDstMask#2 invDlDst=false
nwTos invNwTos=false nwProto invNwProto=false invNwSrc=false invNwDst=false fragmentPolicy="any"#2 tpSrc tpDst invTpSrc=false invTpDst=false
"""
_CONDITION = """
nwDstAddress nwDstLength=0 nwSrcAddress nwSrcLength=0 condInvert=false matchForwardFlow=false matchReturnFlow=false
inPorts=[] invInPorts=false outPorts=[] invOutPorts=false portGroup invPortGroup=false inPortGroup invInPortGroup=false
outPortGroup invOutPortGroup=false ipAddrGroupSrc invIpAddrGroupSrc=false ipAddrGroupDst invIpAddrGroupDst=false
traversedDevice invTraversedDevice=false noVlan=false vlan dlType invDlType=false dlSrc dlSrcMask invDlSrc=false dlDst dlDstMask invDlDst=false
nwTos invNwTos=false nwProto invNwProto=false invNwSrc=false invNwDst=false matchNwDstRewritten=false fragmentPolicy="any"
tpSrc tpDst invTpSrc=false invTpDst=false icmpDataSrcIpAddress icmpDataSrcIpLength=0 invIcmpDataSrcIp=false
icmpDataDstIpAddress icmpDataDstIpLength=0 invIcmpDataDstIp=false
"""
_PORT_OLD = "type id adminStateUp deviceId inboundFilterId outboundFilterId vifId hostId#2 interfaceName#2 peerId active"
_SUBNET = "networkAddress networkLength portAddress portMac"
_NO_SUBNET = "networkAddress networkLength=-1 portAddress"
_PORT = """
type id adminStateUp inboundFilterId outboundFilterId tunnelKey vifId hostId interfaceName peerId inboundMirrorIds outboundMirrorIds
postInFilterMirrorIds=[] preOutFilterMirrorIds=[] insertionIds=[] qosPolicyId active
"""
_PORT_LINKS = "deviceId inboundFilter outboundFilter peer link hostInterfacePort host uri@ports/{id} portGroups"
_LINKS = "uri@ports/{id} portGroups inboundFilter outboundFilter"
_INTERFACE = "hostId name mac mtu type endpoint portType addresses=[] status uri@hosts/{hostId}/interfaces/{name}"
_ROUTE = """
id routerId nextHopPort attributes dstNetworkAddr dstNetworkLength srcNetworkAddr srcNetworkLength=0 nextHopGateway learned type weight
router uri@routes/{id}
"""
_GROUP_LINKS = "addrs@ip_addr_groups/{id}/ip_addrs uri@ip_addr_groups/{id}"
_GROUP_ADDRESS = """
version=4 addr ipAddrGroupId ipAddrGroup@ip_addr_groups/{ipAddrGroupId} uri@ip_addr_groups/{ipAddrGroupId}/versions/4/ip_addrs/{addr}
"""
_TUNNEL_ZONE = "id name type uri@tunnel_zones/{id} hosts@tunnel_zones/{id}/hosts"
_OF_SUBNET = "bridges/{bridgeId}/dhcp/{subnetPrefix}_{subnetLength}"

# Up to 2015.06. The types of ports have forms of their own.
OLD = {
    "Application": """
version writeVersion@write_version tenants@tenants uri@ routers@routers bridges@bridges chains@chains portGroups@port_groups hosts@hosts
systemState@system_state vips@vips pools@pools poolMembers@pool_members bridgeTemplate@bridges/{id} chainTemplate@chains/{id}
hostTemplate@hosts/{id} tunnelZones@tunnel_zones healthMonitors@health_monitors healthMonitorTemplate@health_monitors/{id}
poolTemplate@pools/{id} vipTemplate@vips/{id} portTemplate@ports/{id} routerTemplate@routers/{id} routeTemplate@routes/{id}
ruleTemplate@rules/{id} tenantTemplate@tenants/{id} tunnelZoneTemplate@tunnel_zones/{id} vtepTemplate@vteps/{ipAddr} hostVersions@versions
traceRequests@traces portGroupTemplate@port_groups/{id} ipAddrGroupTemplate@ip_addr_groups/{id} poolMemberTemplate@pool_members/{id}
loadBalancerTemplate@load_balancers/{id} adRouteTemplate@ad_routes/{id} loadBalancers@load_balancers vteps@vteps bgpTemplate@bgps/{id}
ipAddrGroups@ip_addr_groups
""",
    "Application 5": """
version writeVersion@write_version tenants@tenants hosts@hosts uri@ routers@routers bridges@bridges chains@chains portGroups@port_groups
ports@ports systemState@system_state pools@pools poolMembers@pool_members vips@vips tunnelZones@tunnel_zones healthMonitors@health_monitors
healthMonitorTemplate@health_monitors/{id} poolTemplate@pools/{id} vipTemplate@vips/{id} neutron@neutron portTemplate@ports/{id}
routerTemplate@routers/{id} poolMemberTemplate@pool_members/{id} bgpTemplate@bgps/{id} bridgeTemplate@bridges/{id} chainTemplate@chains/{id}
hostTemplate@hosts/{id} portGroupTemplate@port_groups/{id} ipAddrGroupTemplate@ip_addr_groups/{id} routeTemplate@routes/{id}
ruleTemplate@rules/{id} tenantTemplate@tenants/{id} tunnelZoneTemplate@tunnel_zones/{id} vtepTemplate@vteps/{ipAddr} hostVersions@versions
traceRequests@traces licenses loadBalancerTemplate@load_balancers/{id} ipAddrGroups@ip_addr_groups adRouteTemplate@ad_routes/{id}
vteps@vteps loadBalancers@load_balancers licenseTemplate licenseStatus
""",
    "SystemState": "state availability writeVersion#2 uri@system_state",
    "Host": """
id name addresses=[] hostInterfaces=[]#3 alive floodingProxyWeight uri@hosts/{id} ports@hosts/{id}/ports interfaces@hosts/{id}/interfaces#1-2
""",
    "Interface": _INTERFACE,
    "HostInterfacePort": "portId hostId interfaceName uri@hosts/{hostId}/ports/{portId} host port",
    "TunnelZone": _TUNNEL_ZONE,
    "TunnelZoneHost": "tunnelZoneId hostId ipAddress uri@tunnel_zones/{tunnelZoneId}/hosts/{hostId}",
    "Router": """
id tenantId name adminStateUp inboundFilterId outboundFilterId loadBalancerId#2 uri@routers/{id} inboundFilter outboundFilter
ports@routers/{id}/ports peerPorts@routers/{id}/peer_ports routes@routers/{id}/routes loadBalancer#2
""",
    "Port InteriorBridge": f"{_PORT_OLD} vlanId type peer link device@bridges/{{deviceId}} bgps= hostInterfacePort {_LINKS} portMac {_NO_SUBNET}",
    "Port ExteriorBridge": f"""
{_PORT_OLD} vlanId type hostInterfacePort device@bridges/{{deviceId}} bgps= {_LINKS} portMac peer {_NO_SUBNET} link
""",
    "Port InteriorRouter": f"{_PORT_OLD} {_SUBNET} type peer link bgps device@routers/{{deviceId}} hostInterfacePort vlanId=-1 {_LINKS}",
    "Port ExteriorRouter": f"{_PORT_OLD} {_SUBNET} type hostInterfacePort bgps device@routers/{{deviceId}} vlanId=-1 {_LINKS} peer link",
    "Port Bridge": f"""
{_PORT_OLD} vlanId device@bridges/{{deviceId}} type peer {_NO_SUBNET} portMac bgps= hostInterfacePort uri@ports/{{id}}
inboundFilter outboundFilter portGroups host link
""",
    "Port Router": f"""
{_PORT_OLD} {_SUBNET} device@routers/{{deviceId}} bgps type peer hostInterfacePort uri@ports/{{id}} vlanId=-1
inboundFilter outboundFilter portGroups host link
""",
    "Route": _ROUTE,
    "Bgp": "id localAS peerAddr peerAS portId status uri@bgps/{id} adRoutes@bgps/{id}/ad_routes port",
    "AdRoute": "id nwPrefix prefixLength bgpId bgp@bgps/{bgpId} uri@ad_routes/{id}",
    "Bridge": """
id tenantId name adminStateUp inboundFilterId outboundFilterId vxLanPortId#2 vxLanPortIds=[]#3 uri@bridges/{id} inboundFilter outboundFilter
ports@bridges/{id}/ports peerPorts@bridges/{id}/peer_ports vxLanPorts=[]#3 vxLanPort=#2-2 macTable@bridges/{id}/mac_table
arpTable@bridges/{id}/arp_table dhcpSubnets@bridges/{id}/dhcp dhcpSubnet6s@bridges/{id}/dhcpV6
vlanMacTableTemplate@bridges/{id}/vlans/{vlanId}/mac_table macPortTemplate@bridges/{id}/mac_table/{macAddress}_{portId}
vlanMacPortTemplate@bridges/{id}/vlans/{vlanId}/mac_table/{macAddress}_{portId}
""",
    "DhcpSubnet": f"""
subnetPrefix subnetLength defaultGateway serverAddr dnsServerAddrs=[] interfaceMTU=0 opt121Routes=[] enabled=true#2
uri@{_OF_SUBNET} hosts@{_OF_SUBNET}/hosts
""",
    "DhcpHost": f"macAddr ipAddr name extraDhcpOpts=[]#2 uri@{_OF_SUBNET}/hosts/{{macAddr-}}",
    "MacPort": "macAddr portId vlanId#2 bridgeId uri@bridges/{bridgeId}/mac_table/{macAddr-}_{portId}",
    "IP4Mac": "ip macAddr mac uri@bridges/{bridgeId}/arp_table/{ip}_{mac-}",
    "IpAddrGroup": f"id name {_GROUP_LINKS}",
    "IpAddrGroupAddr": _GROUP_ADDRESS,
    "PortGroup": "id tenantId name stateful=false uri@port_groups/{id} ports@port_groups/{id}/ports",
    "PortGroupPort": "portGroupId portId portGroup@port_groups/{portGroupId} uri@port_groups/{portGroupId}/ports/{portId} port",
    "Chain": "id tenantId name uri@chains/{id} rules@chains/{id}/rules",
    "Rule": f"""
type {_CONDITION_OLD} id chainId type action meterName position flowAction? natTargets? jumpChainName? jumpChainId? uri@rules/{{id}}
""",
    "TraceRequest": "id name deviceType deviceId condition creationTimestampMs limit enabled=false uri@traces/{id}",
    "VTEP": "managementIp managementPort name description connectionState tunnelIpAddrs tunnelZoneId",
}

# 5.x, as 5.6.0 has it.
NEW = {
    "Application": """
uri@ version bgpNetworkTemplate@bgp_networks/{id} bgpPeerTemplate@bgp_peers/{id} bridges@bridges bridgeTemplate@bridges/{id} chains@chains
chainTemplate@chains/{id} healthMonitors@health_monitors healthMonitorTemplate@health_monitors/{id} hosts@hosts hostTemplate@hosts/{id}
ipAddrGroups@ip_addr_groups ipAddrGroupTemplate@ip_addr_groups/{id} l2insertions@l2insertions l2InsertionTemplate@l2insertions/{id}
loadBalancers@load_balancers loadBalancerTemplate@load_balancers/{id} mirrors@mirrors mirrorTemplate@mirrors/{id} neutron@neutron
poolMembers@pool_members poolMemberTemplate@pool_members/{id} pools@pools poolTemplate@pools/{id} portGroups@port_groups
portGroupTemplate@port_groups/{id} ports@ports portTemplate@ports/{id} qosBwLimitRuleTemplate@qos_bw_limit_rules/{id}
qosDscpRuleTemplate@qos_dscp_rules/{id} qosPolicies@qos_policies qosPolicyTemplate@qos_policies/{id} routers@routers
routerTemplate@routers/{id} routeTemplate@routes/{id} ruleTemplate@rules/{id} serviceContainerGroups@service_container_groups
serviceContainerGroupTemplate@service_container_groups/{id} serviceContainers@service_containers
serviceContainerTemplate@service_containers/{id} systemState@system_state tenants@tenants tenantTemplate@tenants/{id} traceRequests@traces
traceRequestTemplate@traces/{id} tunnelZones@tunnel_zones tunnelZoneTemplate@tunnel_zones/{id} vips@vips vipTemplate@vips/{id} vteps@vteps
vtepTemplate@vteps/{id}
""",
    "SystemState": "state availability version information",
    "Host": """
id name addresses=[] hostInterfaces=[] alive floodingProxyWeight containerWeight=1 containerLimit=-1 enforceContainerLimit=false
ports@hosts/{id}/ports interfaces@hosts/{id}/interfaces uri@hosts/{id}
""",
    "Interface": _INTERFACE,
    "HostInterfacePort": "portId hostId interfaceName host port uri@hosts/{hostId}/ports/{portId}",
    "TunnelZone": _TUNNEL_ZONE,
    "TunnelZoneHost": "tunnelZoneId hostId ipAddress tunnelZone host uri@tunnel_zones/{tunnelZoneId}/hosts/{hostId}",
    "Router": """
id tenantId name adminStateUp inboundFilterId outboundFilterId loadBalancerId asNumber inboundMirrorIds outboundMirrorIds localRedirectChainId
forwardChainId inboundFilter forwardChain@chains/{forwardChainId} outboundFilter peerPorts@routers/{id}/peer_ports loadBalancer
bgpNetworks@routers/{id}/bgp_networks localRedirectChain@chains/{localRedirectChainId} ports@routers/{id}/ports bgpPeers@routers/{id}/bgp_peers
uri@routers/{id} routes@routers/{id}/routes
""",
    "Port Bridge": f"{_PORT} vlanId=0 device@bridges/{{deviceId}} type {_PORT_LINKS}",
    "Port Router": f"""
{_PORT} networkAddress networkLength portSubnet=[] portAddress portMac rtrPortVni offRampVxlan serviceContainerId bgpStatus
peeringTable@routers/{{deviceId}}/ports/{{id}}/peering_table serviceContainer@service_containers/{{serviceContainerId}}
device@routers/{{deviceId}} {_PORT_LINKS}
""",
    "Route": _ROUTE,
    "BgpPeer": "id asNumber address keepAlive holdTime connectRetry password router uri@bgp_peers/{id}",
    "BgpNetwork": "id subnetAddress subnetLength router uri@bgp_networks/{id}",
    "Bridge": """
id tenantId name adminStateUp inboundFilterId outboundFilterId vxLanPortIds=[] inboundMirrorIds outboundMirrorIds qosPolicyId
inboundFilter outboundFilter peerPorts@bridges/{id}/peer_ports ports@bridges/{id}/ports
vlanMacPortTemplate@bridges/{id}/vlans/{vlanId}/mac_table/{macAddress}_{portId} vxLanPorts@bridges/{id}/vxlan_ports
macTable@bridges/{id}/mac_table arpTable@bridges/{id}/arp_table dhcpSubnets@bridges/{id}/dhcp dhcpSubnet6s@bridges/{id}/dhcpV6
vlanMacTableTemplate@bridges/{id}/vlans/{vlanId}/mac_table macPortTemplate@bridges/{id}/mac_table/{macAddress}_{portId} uri@bridges/{id}
""",
    "DhcpSubnet": f"""
subnetPrefix subnetLength defaultGateway serverAddr dnsServerAddrs=[] interfaceMTU opt121Routes=[] enabled=true
uri@{_OF_SUBNET} hosts@{_OF_SUBNET}/hosts
""",
    "DhcpHost": f"macAddr ipAddr name extraDhcpOpts=[] uri@{_OF_SUBNET}/hosts/{{macAddr}}",
    "MacPort": "macAddr portId vlanId uri@bridges/{bridgeId}/mac_table/{macAddr-}_{portId}",
    "IP4Mac": "ip mac uri@bridges/{bridgeId}/arp_table/{ip}_{mac-}",
    "IpAddrGroup": f"id name ipAddrPorts=[] inboundChainId outboundChainId ruleIds=[] {_GROUP_LINKS}",
    "IpAddrGroupAddr": _GROUP_ADDRESS,
    "PortGroup": "id tenantId name stateful=false ports@port_groups/{id}/ports uri@port_groups/{id}",
    "PortGroupPort": "portGroupId portId portGroup@port_groups/{portGroupId} port uri@port_groups/{portGroupId}/ports/{portId}",
    "Chain": "id tenantId name rules@chains/{id}/rules uri@chains/{id}",
    "Rule": f"""
type {_CONDITION} id chainId type meterName position flowAction? natTargets? jumpChainName? jumpChainId? uri@rules/{{id}}
""",
    "TraceRequest": "id name deviceType deviceId condition creationTimestampMs limit enabled=false uri@traces/{id}",
    "VTEP": "managementIp managementPort name description connectionState tunnelIpAddrs tunnelZoneId",
}
