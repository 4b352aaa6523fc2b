---
id: S05b
title: An nftables chain on a compute host drops tunnel packets
hosts: {B: compute}
expect: {causes: [underlay.firewall.ports@B]}
lab:
  hosts: {B: compute3}
  tunnels: kernel
  inject:
    - on: compute3
      run: nft 'add table inet site; add chain inet site in { type filter hook input priority 0; }; add rule inet site in udp dport 6677 counter drop'
  undo:
    - {on: compute3, run: nft delete table inet site}
  evidence:
    - on: compute1
      run: ip netns exec vm0 ping -n -q -c 2 -W 1 10.0.0.43
      healthy: ' 0% packet loss'
      broken: ' 100% packet loss'
  proof_shows: udp dport 6677 counter .* drop
