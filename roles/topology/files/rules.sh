# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# topology.rules: What decides a packet's path, most valuable first: routers, security groups, ARP tables, ports, MAC tables. It gets two
# thirds of the budget, and topology.subnets the rest.
#
# shellcheck disable=SC2154  # variables come from other parts of the script

rest_login || exit
rest_budget $((${api_requests:-1500} * 2 / 3)) $((${api_seconds:-12} * 2 / 3))
routers=$(rest_get /routers collection.Router-v3 collection.Router-v2)
bridges=$(rest_get /bridges collection.Bridge-v4 collection.Bridge-v3 | rest_ids)
chains=$(rest_get /chains collection.Chain-v1 | awk -v RS='}' "$(include chain_order.awk)" | sort)
chains_of() { printf '%s\n' "$chains" | sed -n "s/^$1 .* //p"; }

rest_within /routers/ID/routes "$(printf '%s\n' "$routers" | rest_ids | sort)" collection.Route-v1
[ -z "$(printf '%s\n' "$routers" | rest_ids loadBalancerId)" ] || rest_balancers
rest_rules "$(chains_of device)"
rest_rules "$(chains_of group)"
rest_within /bridges/ID/arp_table "$bridges" collection.IP4Mac-v1
rest_rules "$(chains_of port)"
rest_within /bridges/ID/mac_table "$bridges" collection.MacPort-v2
exit 0
