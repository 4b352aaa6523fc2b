# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# topology.rest: Logs in to the REST API with .midonetrc and reads hosts, tunnel zones, ports, routers, BGP peers, networks and routes,
# bridges, chains and traces, most important first. With brief=yes, only the short lists that show whether the API works.
#
# shellcheck disable=SC2154  # variables come from other parts of the script

rest_login || exit
hosts=$(rest_get /hosts collection.Host-v3 collection.Host-v2 | rest_lean)
printf '%s\n' "$hosts"
# An API that does not respond is not queried again, nor one without its database (503), nor one that refuses its own token (401): each
# request is a failed login at Keystone.
case $hosts in
  "### /hosts${nl}HTTP/"[0-9]" "[45]0[13]* | "### /hosts${nl}HTTP/"[0-9].[0-9]" "[45]0[13]*) exit 1 ;;
  *"${nl}HTTP/"*) ;;
  *) exit 1 ;;
esac
# Up to 2015.06 addresses have a slash, and these types lower versions. Each wrong guess is one more request.
case $hosts in *'"/'*) versions='v2 v3' ;; *) versions='v3 v2' ;; esac
list() { rest_get "/$1" "collection.$2-${versions% *}" "collection.$2-${versions#* }" | rest_lean; }
zones='rest_get /tunnel_zones collection.TunnelZone-v1'
if [ "${brief-}" = yes ]; then
  lists=$(together "$zones")
else
  lists=$(together "$zones" 'list ports Port' 'list routers Router')
fi
printf '%s\n' "$lists"
of() {
  path=$1
  shift
  printf '%s\n' "$lists" | sed -n "\\|^### $path\$|,/^### /p" | rest_ids "$@" | head -n 64
}
peers() {
  peers=$(of /ports hostId networkAddress | rest_each /ports/ID/bgps collection.Bgp-v1)
  printf '%s\n' "$peers"
  printf '%s' "$peers" | rest_ids peerAddr | head -n 64 | rest_each /bgps/ID/ad_routes collection.AdRoute-v1
}
members='of /tunnel_zones | rest_each /tunnel_zones/ID/hosts collection.TunnelZoneHost-v1'
state='rest_get /system_state SystemState-v2'
if [ "${brief-}" = yes ]; then
  together "$members" "$state"
else
  case $versions in
    v2*) together "$members" peers ;;
    *)
      together "$members" 'of /routers asNumber | rest_each /routers/ID/bgp_peers collection.BgpPeer-v1' \
        'of /routers asNumber | rest_each /routers/ID/bgp_networks collection.BgpNetwork-v1' \
        'of /routers asNumber | rest_each /routers/ID/routes collection.Route-v1'
      ;;
  esac
  together 'rest_get /bridges collection.Bridge-v4 collection.Bridge-v3 | rest_lean' 'rest_get /chains collection.Chain-v1 | rest_lean' \
    'rest_get /traces collection.TraceRequest-v1' "$state"
fi
# Up to 2015.06 the API connects to every switch for this list, so it comes last.
case $lists in *'"vtep"'*) rest_get /vteps collection.VTEP-v2 collection.VTEP-v1 ;; esac
