# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Read the kernel datapath and reduce its flows on the host.
#
# shellcheck disable=SC2086  # lists of words are split on purpose
# shellcheck disable=SC2154  # variables come from other parts of the script

#:: show_datapath
# show_datapath SHOW DUMP: print `mm-dpctl SHOW`, then tunnel traffic totals under "### tunnels". The totals need a second, low-priority
# JVM, and are skipped if there are no flows or more than 100,000.
show_datapath() {
  # mm-dpctl would load the module, and connection tracking with it.
  if service_has agent mm-dpctl && ! is_loaded openvswitch; then
    echo 'the openvswitch kernel module is not loaded' >&2
    return 1
  fi
  require_room_for mm-dpctl || return
  c_text=$(in_service agent mm-dpctl --timeout 5 $1 midonet)
  c_code=$?
  [ -z "$c_text" ] || printf '%s\n' "$c_text"
  [ "$c_code" = 0 ] || return "$c_code"
  c_ports=$(printf '%s\n' "$c_text" | awk -v name='.*' "$(include programs/datapath_ports.awk)")
  c_others=$(printf '%s\n' "$c_text" | awk -v name='.tnvxlan-(vtep|recirc|fip64).' "$(include programs/datapath_ports.awk)")
  c_text=${c_text#*Flows}
  c_text=${c_text%%"$nl"*}
  c_text=${c_text##*[ :]}
  case $c_text in '' | *[!0-9]*) return 0 ;; esac
  section tunnels
  if [ "$c_text" = 0 ] || [ "$c_text" -gt 100000 ]; then
    echo "0 of $c_text flows at 0"
    return 0
  fi
  # Read the clock first, so that any later use counts as current.
  c_now
  c_guarded 15 in_service agent nice -n 19 mm-dpctl --timeout 10 $2 midonet | tunnel_flows "$t" "$c_ports" "$c_others"
}

#:: tunnel_flows
# tunnel_flows NOW [PORTS [OTHERS]]: standard input, a dump of mm-dpctl (any release), summed by tunnel peer. The first line is "SEEN of ANNOUNCED
# flows at NOW", in hundredths of a second since boot; then a line for each peer and direction: its flows, their packets and bytes, the packets of
# flows with 1200 bytes a packet or more, the largest number of bytes a packet that a flow has, the packets of flows that are dropped, and
# when one was last used, in milliseconds since boot. A flow counts once for each peer that it goes to. With the datapath's PORTS
# ("#0 #1 "), lines "port N drops|gone PACKETS" sum the flows that drop what a port sends, and those that output to any other port.
# Lines "PEER key KEY drops PACKETS" split a peer's dropped packets by tunnel key.
# The ports OTHERS lead to no agent, so their destinations are no peers: hardware VTEPs, recirculation and NAT64 (MidoNet's FlowTranslator).
tunnel_flows() {
  nice -n 19 awk -v now="$1" -v ports="$2" -v others="$3" "$(include programs/tunnel_flows.awk)"
}

#:: dump_flows
# dump_flows READER: print all flows with that Python program, or else with mm-dpctl. Either holds them all in memory.
dump_flows() {
  require_room_for 'a dump of the flows' || return
  run_python "$1" flows 2>/dev/null ||
    c_either 'in_service agent nice -n 19 mm-dpctl --timeout 8 --dump-dp midonet' \
      'in_service agent nice -n 19 mm-dpctl --timeout 8 datapath --dump midonet'
}

#:: path_flows
# path_flows READER: twice, some seconds apart, the flows of the datapath that hold one of $path_from and one of $path_to (addresses, hardware
# addresses), as dump_flows prints them, below "### flows NOW" with the time in hundredths of a second since boot. Also the flows from
# the tunnels of $path_peers that match any address: one of them carries everything that a host sends to a port. Below "### ports", lines
# "PORT received|sent PACKETS" and "KEY tunnel PACKETS" sum up the counter deltas of all flows, if there are at most 20,000 and none was cut off.
# "### cut" says that some were. With $path_dump=no only counters are read.
path_flows() {
  # "INTERFACE COUNTER PACKETS". The two samples enclose both dumps, so they include all that the flows count.
  c_counters() {
    section "counters $(date +%s.%N)"
    awk "$(include programs/interface_counters.awk)" /proc/net/dev
    tc -s qdisc show 2>/dev/null | awk "$(include programs/qdisc_drops.awk)"
  }
  is_loaded openvswitch || path_dump=no
  c_counters
  for c_pause in 0 5; do
    sleep "$c_pause"
    [ "$path_dump" != no ] || continue
    c_now
    section "flows $t"
    c_guarded 10 dump_flows "$1"
    echo
  done | nice -n 19 awk -v from="$path_from" -v to="$path_to" -v peers="$path_peers" "$(include programs/path_flows.awk)" || return
  c_counters
}
