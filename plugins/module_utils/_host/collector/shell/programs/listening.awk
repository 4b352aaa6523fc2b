# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Read /proc/net/tcp and /proc/net/tcp6 and print "ADDRESS PORT"; see listening in servers.sh.
#   ports  the ports to look for, in order of preference

# The byte whose two hexadecimal digits start at this position.
function byte(text, at) {
  return 16 * index(digits, substr(text, at, 1)) + index(digits, substr(text, at + 1, 1)) - 17
}

function ipv4(text) {
  return byte(text, 7) "." byte(text, 5) "." byte(text, 3) "." byte(text, 1)
}

function ipv6(text,  at, word, groups) {
  for (at = 1; at < 32; at += 8) {
    word = substr(text, at, 8)
    groups = groups (at > 1 ? ":" : "") substr(word, 7, 2) substr(word, 5, 2) ":" substr(word, 3, 2) substr(word, 1, 2)
  }
  return groups
}

function address(text) {
  if (length(text) == 8) return ipv4(text)
  # An IPv4 address mapped into IPv6.
  if (text ~ /^0+FFFF0000/) return ipv4(substr(text, 25))
  return ipv6(text)
}

BEGIN {
  digits = "0123456789ABCDEF"
  wanted = split(ports, port, " ")
  for (i = 1; i <= wanted; i++) place[sprintf("%04X", port[i])] = i
}

# State 0A is LISTEN.
$4 == "0A" && split($2, own, ":") == 2 && (i = place[own[2]]) {
  text = own[1]
  # The wildcard address, or one in 127.0.0.0/8.
  if (text ~ /^0+$/ || text ~ /7F$/ && (length(text) == 8 || text ~ /^0+FFFF0000/)) found[i] = "127.0.0.1"
  else if (found[i] == "") found[i] = address(text)
}

END {
  for (i = 1; i < wanted && found[i] == ""; i++) ;
  if (found[i] == "") i = 1
  print (found[i] == "" ? "127.0.0.1" : found[i]), port[i]
}
