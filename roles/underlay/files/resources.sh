# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# underlay.resources: Memory, tracked connections, network sysctls, proxy ARP and bonds, and processes that are swapped out or halted.

grep -s -H . /proc/meminfo /proc/sys/net/netfilter/nf_conntrack_count /proc/sys/net/netfilter/nf_conntrack_max \
  /proc/sys/net/ipv4/ip_forward /proc/sys/net/ipv4/conf/*/rp_filter /proc/sys/net/ipv4/conf/*/proxy_arp \
  /proc/sys/net/ipv4/conf/all/arp_ignore /proc/sys/net/ipv4/conf/all/arp_filter /proc/sys/net/ipv4/neigh/default/gc_thresh3 \
  /proc/sys/net/ipv4/icmp_echo_ignore_all /proc/sys/net/ipv4/ip_default_ttl /proc/sys/net/ipv4/ip_no_pmtu_disc \
  /proc/sys/net/ipv4/ip_local_port_range /proc/sys/net/ipv4/ipfrag_high_thresh /proc/sys/net/ipv4/tcp_tw_recycle \
  /proc/sys/net/core/netdev_max_backlog /proc/sys/net/core/somaxconn /proc/sys/net/core/rmem_max \
  /sys/class/net/metadata/addr_assign_type
proxied=$(ip -4 neigh show proxy 2>/dev/null) || proxied=unknown
if [ -n "$proxied" ]; then
  section proxied
  printf '%s\n' "$proxied"
fi
section swapped
[ -r /proc/1/stat ] || echo 'processes of other users are hidden (hidepid)' >&2
grep -s -H '^VmSwap:.*[1-9]' /proc/[0-9]*/status
section halted
grep -s -H '^State:.[TD] ' /proc/[0-9]*/status
containers=$(list_containers)
if [ -n "$containers" ]; then
  section containers
  printf '%s\n' "$containers"
fi
for bond in /proc/net/bonding/*; do
  [ -r "$bond" ] || continue
  section "bond ${bond##*/}"
  cat "$bond"
done
