# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# topology.way: What decides the fate of certain packets. The controller names the devices on their way; "none" stands for an empty list.
#
# shellcheck disable=SC2154  # variables come from other parts of the script

rest_login || exit
rest_budget "$way_requests" "${api_seconds:-12}"
for chain in ${way_skipped_chains#none}; do
  rest_asked="$rest_asked /chains/$chain/rules"
done
rest_within /routers/ID/routes "${way_routers#none}" collection.Route-v1
rest_within /bridges/ID/arp_table "${way_bridges#none}" collection.IP4Mac-v1
rest_within /bridges/ID/mac_table "${way_end_bridges#none}" collection.MacPort-v2
if rest_within /bridges/ID/dhcp "${way_dhcp_bridges#none}" collection.DhcpSubnet-v2; then
  rest_within /bridges/ID/hosts "$(printf '%s\n' "$rest_answers" | rest_subnets)" collection.DhcpHost-v2
fi
[ "$way_balancers" = no ] || rest_balancers
rest_rules "${way_chains#none}"
# Where a packet goes if a route is missing or wrong.
rest_within /routers/ID/routes "${way_other_routers#none}" collection.Route-v1
rest_within /bridges/ID/arp_table "${way_other_bridges#none}" collection.IP4Mac-v1
rest_rules "${way_other_chains#none}"
# For the check of the MTU that DHCP announces.
rest_within /bridges/ID/dhcp "${way_end_bridges#none}" collection.DhcpSubnet-v2
exit 0
