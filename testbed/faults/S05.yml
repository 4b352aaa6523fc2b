---
id: S05
title: The firewall on a compute host drops tunnel packets
hosts: {B: compute}
expect: {outcome: faults, causes: [underlay.firewall.ports@B], never: [overlay.tunnel.oneway, overlay.tunnel.traffic, vm.path.trace, underlay.ping.peer]}
simulator:
  - {host: B, tunnels: vxlan}
  - {host: B, packet_filter: {text: -A INPUT -p udp -m udp --dport 6677 -j DROP, packets: 106, stops: drop, protocol: udp, port: 6677}}
  # The kernel decapsulates after the firewall.
  - {host: B, set: tunnel_rx.more_packets, to: 0}
lab:
  hosts: {B: compute3}
  # Userspace Open vSwitch bypasses the kernel's firewall.
  tunnels: kernel
  inject:
    - {on: compute3, run: iptables -A INPUT -p udp --dport 6677 -j DROP}
  undo:
    - {on: compute3, run: iptables -D INPUT -p udp --dport 6677 -j DROP}
  evidence:
    - on: compute3
      item: underlay.firewall
      broken: '-A INPUT .*--dport 6677 .*-j DROP'
    # VMs on other hosts can no longer reach those on compute3.
    - on: compute1
      run: ip netns exec vm0 ping -n -q -c 2 -W 1 10.0.0.43
      healthy: ' 0% packet loss'
      broken: ' 100% packet loss'
  proof_shows: '--dport 6677 .*-j DROP'
