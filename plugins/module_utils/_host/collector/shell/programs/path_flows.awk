# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Read two dumps of mm-dpctl, each under "### flows NOW", and print the flows of one path; see path_flows in flows.sh.
#   from, to  the IP and MAC addresses of the two ends
#   peers     the tunnel addresses of the other hosts on the path

# A regular expression for any of these addresses, but not for a part of a longer one.
function any(words) {
  gsub(/\./, "[.]", words)
  gsub(/ /, "|", words)
  return "(^|[^0-9a-fA-F.:])(" words ")([^0-9a-fA-F.:]|$)"
}

# The number after a name; the text is left with what follows it.
function number(name) {
  if (!match(text, name "[0-9]+")) return ""
  found = substr(text, RSTART, RLENGTH)
  text = substr(text, RSTART + RLENGTH)
  sub(/^[^0-9]+/, "", found)
  return found
}

# Remember a flow's packets in the first dump. In the second, add their growth to its ports and its tunnel key.
function sum(key, packets) {
  if (sample == 1) {
    before[key] = packets
    return
  }
  if (key in before && before[key] <= packets) packets -= before[key]
  text = flow
  grown[number("(InputPortNumber=|InPort[{])") " received"] += packets
  while ((port = number("Output[{]port=")) != "") grown[port " sent"] += packets
  text = flow
  if ((tunnel = number("SetKey[{]Tunnel[{]tun_id=")) != "") grown[tunnel " tunnel"] += packets
}

# Print the current flow if it belongs to the path, and count it.
function finish() {
  # A flow from a peer's tunnel that matches any address.
  shared = flow ~ peers && flow ~ /[Mm]ask:/ && flow !~ /SetKey|[{ ](src|dst|sip|tip)=255[.]/
  if (shared || (flow ~ from && flow ~ to)) printf "%s", flow
  text = flow
  if (!many && match(flow, /[Aa]ctions:/)) {
    key = substr(flow, 1, RSTART)
    sum(key, number("packets=") + 0)
  }
  flow = ""
}

BEGIN {
  from = any(from)
  to = any(to)
  peers = "(ipv4_src|TunnelSrc)" any(peers)
}

/^### flows / {
  finish()
  print
  sample++
  head = NR + 1
  next
}

# The first line of a dump announces the number of flows.
NR == head {
  print
  many += $1 + 0 > 20000
  unread += $1
  next
}

/^ *Flow:? *$/ {
  finish()
  unread--
}

NF { flow = flow $0 "\n" }

END {
  finish()
  if (unread > 0) print "### cut"
  if (sample && !many && !unread) {
    print "### ports"
    for (port in grown) printf "%s %.0f\n", port, grown[port]
  }
}
