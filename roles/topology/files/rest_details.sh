# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# topology.rest_details: Routes, ARP tables, rules, interfaces, bindings and zone members for up to 100 routers, bridges, chains and hosts
# each. Takes hundreds of requests.

rest_login || exit
rest_get / Application-v5
first() { printf '%s' "$1" | rest_ids | head -n 100; }
hosts=$(rest_get /hosts collection.Host-v3 collection.Host-v2)
printf '%s\n' "$hosts"
first "$hosts" | rest_each /hosts/ID/interfaces collection.Interface-v1
first "$hosts" | rest_each /hosts/ID/ports collection.HostInterfacePort-v1
zones=$(rest_get /tunnel_zones collection.TunnelZone-v1)
printf '%s\n' "$zones"
first "$zones" | rest_each /tunnel_zones/ID/hosts collection.TunnelZoneHost-v1
first "$(rest_get /routers collection.Router-v3 collection.Router-v2)" | rest_each /routers/ID/routes collection.Route-v1
first "$(rest_get /bridges collection.Bridge-v4 collection.Bridge-v3)" | rest_each /bridges/ID/arp_table collection.IP4Mac-v1
first "$(rest_get /chains collection.Chain-v1)" | rest_each /chains/ID/rules collection.Rule-v2
