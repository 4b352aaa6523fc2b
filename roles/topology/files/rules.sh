# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# topology.rules: Routes, load balancers, service containers, the rules of all chains, their groups, the bridges' tables and the hosts'
# interfaces, as far as the deadline allows.

list() {
  name=$1
  shift
  echo "$name" | rest_in_time /ID "$@"
}
# Most of a rule is fields that are not set.
rules_of() { rest_in_time /chains/ID/rules collection.Rule-v2 | rest_lean | sed 's/"[A-Za-z]*":false,//g; s/"[A-Za-z]*":\[\],//g'; }
# references PATTERN: the IDs in the rules' fields whose names match.
references() { printf '%s\n' "$rules" | tr ',' '\n' | sed -n "s/.*\"$1\" *: *\"\([0-9a-fA-F-]*\)\".*/\1/p" | sort -u; }

rest_login || exit
routers=$(list routers collection.Router-v3 collection.Router-v2)
printf '%s\n' "$routers" | rest_ids | rest_in_time /routers/ID/routes collection.Route-v1
if [ -n "$(printf '%s\n' "$routers" | rest_ids loadBalancerId)" ]; then
  for part in load_balancers:LoadBalancer pools:Pool vips:VIP pool_members:PoolMember; do
    list "${part%:*}" "collection.${part#*:}-v1"
  done
fi
# Before 5.0 the response is 404, which is no gap.
list service_containers collection.ServiceContainer-v1

chains=$(list chains collection.Chain-v1 | rest_ids)
rules=$(printf '%s' "$chains" | rules_of)
# A chain that was made since must not look deleted. The list counts twice, so only chains that it lacks are unique.
rules=$(printf '%s\n' "$rules"; { references jumpChainId; printf '%s\n' "$chains" "$chains"; } | sort | uniq -u | rules_of)
[ -z "$rules" ] || printf '%s\n' "$rules"
references 'ipAddrGroup[SD][a-z]*' | rest_in_time /ip_addr_groups/ID/ip_addrs collection.IpAddrGroupAddr-v1
groups=$(list port_groups collection.PortGroup-v1)
[ -z "$groups" ] || printf '%s\n' "$groups"
{ references '[a-zP]*ortGroup'; printf '%s\n' "$groups" | rest_ids stateful; } | sort -u |
  rest_in_time /port_groups/ID/ports collection.PortGroupPort-v1

bridges=$(list bridges collection.Bridge-v4 collection.Bridge-v3 | rest_ids)
printf '%s' "$bridges" | rest_in_time /bridges/ID/arp_table collection.IP4Mac-v1
printf '%s' "$bridges" | rest_in_time /bridges/ID/mac_table collection.MacPort-v2
# A MAC table forgets an idle VM. Without Neutron, only its tap then tells its address.
list hosts collection.Host-v3 collection.Host-v2 | rest_ids | rest_in_time /hosts/ID/interfaces collection.Interface-v1 | rest_lean
