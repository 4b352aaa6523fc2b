# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# topology.machines: VM addresses and their ports on the first 500 virtual bridges. If a MAC table has forgotten a VM, also the interfaces
# of the first 500 hosts. Takes hundreds of requests.

rest_login || exit
bridges=$(rest_get /bridges collection.Bridge-v4 collection.Bridge-v3 | rest_ids | head -n 500)
leases=$(printf '%s\n' "$bridges" | rest_each /bridges/ID/dhcp collection.DhcpSubnet-v2 | rest_subnets |
  rest_each /bridges/ID/hosts collection.DhcpHost-v2)
printf '%s\n' "$leases"
tables=$(printf '%s\n' "$bridges" | rest_each /bridges/ID/mac_table collection.MacPort-v2)
printf '%s\n' "$tables"
macs() { printf '%s\n' "$1" | grep -o '"macAddr" *: *"[^"]*"' | sort -u; }
# The tables count twice, so only addresses that they lack are unique.
forgotten=$({ macs "$leases"; macs "$tables"; macs "$tables"; } | sort | uniq -u)
[ -z "$forgotten" ] ||
  rest_get /hosts collection.Host-v3 collection.Host-v2 | rest_ids | head -n 500 |
  rest_each /hosts/ID/interfaces collection.Interface-v1 | rest_lean
