# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# underlay.ping: Small pings to each tunnel peer, and further probes of those that do not answer.
#
# shellcheck disable=SC2154  # variables come from other parts of the script

keep_ping_passive
choose_ping_interval
count=${tunnel_pings:-20}
# At the slower pace of other users, more pings would not end within the timeout.
[ "$(id -u)" = 0 ] || count=20
for peer in $tunnel_peers; do
  probe "$peer" ping -n -q -c "$count" -i "$ping_interval" -W 1 -I "$tunnel_address" "$peer" || {
    for _ in 1 2 3; do probe "$peer again" ping -n -q -c 2 -i 0.2 -W 1 -I "$tunnel_address" "$peer" & done
    link=$(ip -4 route get "$peer" | sed -n '/ via /!s/.* dev \([^ ]*\).*/\1/p')
    [ -z "$link" ] || ! command -v arping >/dev/null || probe "$peer arping" arping -c 2 -w 2 -I "$link" "$peer"
    wait
  } &
done
wait
