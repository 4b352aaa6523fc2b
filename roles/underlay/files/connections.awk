# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Read /proc/net/tcp and /proc/net/tcp6, and print the established connections on one line, each as REMOTE_ADDRESS=PORT, where PORT is the
# one that tells it from the next connection to that address. An IPv6 address is printed as "ipv6".
#   ports  the well-known ports. Connections to them count, and for BGP also those from them

function number(hex,  at, sum) {
  for (at = 1; at <= length(hex); at++) sum = 16 * sum + index("0123456789ABCDEF", substr(hex, at, 1)) - 1
  return sum
}

function address(hex) {
  if (hex ~ /^0+FFFF0000/) hex = substr(hex, 25)
  if (length(hex) != 8) return "ipv6"
  return number(substr(hex, 7, 2)) "." number(substr(hex, 5, 2)) "." number(substr(hex, 3, 2)) "." number(substr(hex, 1, 2))
}

BEGIN {
  count = split(ports, port, " ")
  for (i = 1; i <= count; i++) wanted[sprintf("%04X", port[i])] = 1
}

# State 01 is ESTABLISHED.
$4 == "01" && split($2, own, ":") == 2 && split($3, remote, ":") == 2 {
  if (remote[2] in wanted) printf " %s=%d", address(remote[1]), number(own[2])
  else if (ports == "179" && own[2] in wanted) printf " %s=%d", address(remote[1]), number(remote[2])
}
