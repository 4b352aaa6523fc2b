# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# vm.capture: With midonet_capture only. Starts tcpdump for the traffic between two VMs on their taps, the tunnel interface and uplinks: at
# most 1000 packets and 60 seconds each, headers only.
#
# shellcheck disable=SC2034  # some variables are read by other parts of the script, or only fill a position
# shellcheck disable=SC2046  # the output of commands is split into words on purpose
# shellcheck disable=SC2086  # lists of words are split on purpose
# shellcheck disable=SC2154  # variables come from other parts of the script

command -v tcpdump >/dev/null || not_installed tcpdump || exit
# among OFFSET ADDRESS…: a filter for one of the addresses at this offset of the outer IP packet.
among() {
  offset=$1
  shift
  [ "$1" != any ] || { echo ip; return; }
  printf "ip[$offset:4] = 0x%02x%02x%02x%02x or " $(echo "$*" | tr . ' ') | sed 's/ or $//'
}
# pair OFFSET FROM TO: a filter for the traced packets, whose IP header starts at this offset, and for ICMP errors about them.
pair() {
  set -- "$@" $capture_service
  to_port='' from_port='' protocol=ip
  [ "$4" = 0 ] || protocol="ip[$(($1 + 9))] = $4"
  # Only the first fragment has ports.
  later="ip[$(($1 + 6)):2] & 0x1fff != 0"
  [ "$5" = 0 ] || to_port=" and ($later or ip[$(($1 + 22)):2] = $5)" from_port=" and ($later or ip[$(($1 + 20)):2] = $5)"
  printf '(%s and (((%s) and (%s)%s)' "$protocol" "$(among $(($1 + 12)) $2)" "$(among $(($1 + 16)) $3)" "$to_port"
  printf ' or ((%s) and (%s)%s)))' "$(among $(($1 + 12)) $3)" "$(among $(($1 + 16)) $2)" "$from_port"
  printf ' or (ip[%s] = 1 and (ip[%s] = 3 or ip[%s] = 11) and (%s))' $(($1 + 9)) $(($1 + 20)) $(($1 + 20)) "$(among $(($1 + 44)) $3)"
}
# tcpdump has no time limit of its own.
limit=
! timeout 5 true 2>/dev/null || limit='timeout 60'
work=
for point in $capture_points; do
  link=${point#*:}
  case $point in
    # On a tap the VM's own address is left open: it may use a wrong one.
    from:*) filter="arp or $(pair 0 any "$capture_to")" ;;
    to:*) filter="arp or $(pair 0 "$capture_from" any)" ;;
    uplink:*) filter=$(pair 0 "$capture_from" "$capture_to") ;;
    bgp:*) filter='ip and tcp port 179' ;;
    # VXLAN, or GRE with a key, on the interface that leads to this peer; on all if a route has several next hops.
    tunnel:*)
      if ip route show to match "$link" | grep -q nexthop
      then link=any
      else link=$(ip route get "$link" | sed -n 's/.* dev \([A-Za-z0-9._-]*\).*/\1/p')
      fi
      filter="(udp and ip[28] = 8 and ip[48:2] = 0x800 and ($(pair 50 "$capture_from" "$capture_to")))"
      filter="$filter or (ip proto 47 and ip[40:2] = 0x800 and ($(pair 42 "$capture_from" "$capture_to")))"
      ;;
  esac
  # Through a pipe: AppArmor lets tcpdump write only to some files.
  work="$work $limit tcpdump -i '$link' -p -n -q -e -tt -x -l -s 112 -c 1000 '$filter' 2>&1 | cat >'$point' &"
done
directory=/var/run/midonet-undo.$tool_run.capture
undo_later "$directory" 60 : "$work" || exit
# Packets are compared between hosts, so every capture must be running before the flows are sampled.
for point in $capture_points; do
  for try in 1 2 3 4 5 6 7 8 9 10; do
    ! grep -qsvE 'verbose output|WARNING|data link type' "$directory/$point" || break
    sleep 0.2 2>/dev/null || sleep 1
  done
done
