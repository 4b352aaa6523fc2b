# Cases of this directory that are still judged wrongly, and why. A case that comes right has to leave this list.
topology/floating-ip-released-nat-stays: not found yet
topology/health-monitor-runs-nowhere: not found yet
topology/network-mtu-9000-in-neutron: not found yet
topology/peering-without-the-remote-port: not found yet
topology/pool-member-is-gone: not found yet
topology/router-deleted-only-in-neutron: not found yet
topology/rule-names-a-deleted-group: not found yet
topology/rule-never-reached-midonet: not found yet
topology/rule-wider-than-in-neutron: not found yet
topology/second-floating-range-not-routed: not found yet
topology/snat-refused-by-midonet: not found yet
topology/trace-to-a-vrrp-address: not found yet
topology/uplink-host-lost-proxy-arp: not found yet
