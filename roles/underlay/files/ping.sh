# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# underlay.ping: Small pings to each tunnel peer, and further probes of those that do not answer.
#
# shellcheck disable=SC2154  # variables come from other parts of the script

keep_ping_passive
choose_ping_interval

# count_for PEER: print the number of pings to send. More than 20 would hardly end within the timeout at the slower pace of users other than
# root, or if the peer does not answer ARP: ping then stalls for 3 s after every 24 requests or so.
count_for() {
  if [ -n "${tunnel_pings:-}" ] && [ "$(id -u)" = 0 ] && ping -n -q -c 2 -i "$ping_interval" -W 1 -I "$tunnel_address" "$1" >/dev/null 2>&1
  then echo "$tunnel_pings"
  else echo 20
  fi
}

for peer in $tunnel_peers; do
  probe "$peer" ping -n -q -c "$(count_for "$peer")" -i "$ping_interval" -W 1 -I "$tunnel_address" "$peer" || {
    for _ in 1 2 3; do probe "$peer again" ping -n -q -c 2 -i 0.2 -W 1 -I "$tunnel_address" "$peer" & done
    link=$(ip -4 route get "$peer" | sed -n '/ via /!s/.* dev \([^ ]*\).*/\1/p')
    [ -z "$link" ] || ! command -v arping >/dev/null || probe "$peer arping" arping -c 2 -w 2 -I "$link" "$peer"
    wait
  } &
done
wait
