# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Read a dump of mm-dpctl and sum its flows by tunnel peer; see tunnel_flows in flows.sh.
#   now     the time, in hundredths of a second since boot
#   ports   the ports of the datapath, as "#0 #1 "
#   others  the ports that lead to no agent
# The current flow has p packets and b bytes.

# The text after a name in this line, up to the next comma or closing bracket.
function value(name) {
  text = substr($0, index($0, name) + length(name))
  return substr(text, 1, match(text, /[],}]/) - 1)
}

# Add the current flow to the totals of a peer and direction.
function add(peer) {
  flows[peer]++
  packets[peer] += p
  bytes[peer] += b
  if (p && b >= 1200 * p) large[peer] += p
  if (p && b > mean[peer] * p) mean[peer] = b / p
  if (drop) dropped[peer] += p
  if (used > last[peer]) last[peer] = used
}

# Count the current flow, if there is one.
function finish() {
  if (!flow) return
  seen++
  flow = 0
  if (is_test) {
    split("", to)
    split("", gone)
    return
  }
  if (from != "") add(from " from")
  for (peer in to) {
    add(peer " to")
    delete to[peer]
  }
  if (drop && p && from == "") lost[input " drops"] += p
  if (drop && p && from != "") by_key[from " key " key] += p
  for (port in gone) {
    lost[port " gone"] += p
    delete gone[port]
  }
}

# Three characters identify a line, so that most lines meet no regular expression.
{ part = substr($0, 5, 3) }

part == "  S" {
  if (/SetKey\{Tunnel/) to[target = value("ipv4_dst=")]
}

part == "  T" {
  if (from == "" && /^ +Tunnel/) {
    from = value("ipv4_src=")
    key = value("tun_id=")
  }
}

# A source MAC address of the connectivity test; see roles/overlay/files/read_datapath.py.
part == "  E" || part == "Mat" {
  if (index($0, "rc=d2:a6:7e:")) is_test = 1
}

part == "  I" {
  if (/InPort/) input = value("InPort{") + 0
}

part == "  O" && /Output/ {
  port = value("=") + 0
  if (!index(ports, "#" port " ")) gone[port]
  if (index(others, "#" port " ")) delete to[target]
}

# A match on one line.
part == "Mat" {
  input = value("InputPortNumber=") + 0
  if (/, TunnelSrc=/) {
    from = value(", TunnelSrc=")
    key = index($0, "TunnelKey=") ? value("TunnelKey=") : 0
  }
}

# "actions"
part == "act" || part == "Act" {
  acts = 1
  drop = /empty|\[\]/
}

# "stats"
part == "sta" || part == "Sta" {
  p = value("packets=") + 0
  b = value("bytes=") + 0
}

# The time of last use, which is the last line of a flow.
part == "las" || part == "Las" {
  used = $NF + 0
  whole = timed = 1
}

# "Flow:" starts the next flow.
NR > 1 && (part == "ow:" || part == "ow") {
  finish()
  flow = 1
  from = ""
  p = b = used = whole = acts = drop = is_test = 0
}

NR == 1 && $2 ~ /^flow/ { announced = $1 }

END {
  # 2014.11 does not print a time for every flow.
  if (whole || (!timed && acts && seen + 1 == announced)) finish()
  print seen + 0, "of", (announced == "" ? "?" : announced), "flows at", now
  for (peer in flows)
    printf "%s %.0f %.0f %.0f %.0f %.0f %.0f %.0f\n", peer, flows[peer], packets[peer], bytes[peer],
      large[peer], mean[peer], dropped[peer], last[peer]
  # The limit is MOST_KEYS of read_datapath.py.
  for (key in by_key) if (++keys <= 1000) printf "%s drops %.0f\n", key, by_key[key]
  if (ports != "") for (port in lost) printf "port %s %.0f\n", port, lost[port]
}
