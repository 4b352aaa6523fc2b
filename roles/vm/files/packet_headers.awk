# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Read the output of `tcpdump -e -tt -x`, one file for each capture point. Print "POINT ready" or tcpdump's error, then the header fields
# of each packet (see packets.py). They come from the hexadecimal dump, because tcpdump's own text differs by version.

# The unsigned number of `size` bytes at an offset of the current packet.
function number(at, size,  value, digit) {
  for (digit = 1; digit <= 2 * size; digit++) value = 16 * value + index("123456789abcdef", substr(hex, 2 * at + digit, 1))
  return value
}

function address(at) {
  return number(at, 1) "." number(at + 1, 1) "." number(at + 2, 1) "." number(at + 3, 1)
}

# `count` 16-bit words, separated by commas.
function words(at, count) {
  return number(at, 2) (count > 1 ? "," words(at + 2, count - 1) : "")
}

# The fields of the IP packet at an offset: addresses, protocol, length, ID and fragment word, and the start of the next header.
function packet(at,  protocol, body, fields) {
  protocol = number(at + 9, 1)
  body = at + 4 * (number(at, 1) % 16)
  # Only the first fragment has the next header.
  if (number(at + 6, 2) % 8192) fields = 0
  # ICMP. Errors (types 3 and 11) add the ID of the packet that they quote.
  else if (protocol == 1) fields = words(body, 4) (number(body, 1) % 8 == 3 ? "," number(body + 12, 2) : "")
  # TCP
  else if (protocol == 6) fields = words(body, 7)
  # UDP
  else if (protocol == 17) fields = words(body, 3)
  # SCTP
  else if (protocol == 132) fields = words(body, 2)
  else fields = 0
  return address(at + 12) " " address(at + 16) " " protocol " " words(at + 2, 3) " " fields
}

# Print the current packet: ARP, IPv4, or IPv4 within VXLAN (at offset 50) or GRE (at offset 42).
function finish() {
  if (hex ~ /^00010800/) print head, address(14), address(24), 2054, "28,0,0", number(6, 2)
  else if (hex ~ /^4/ && head !~ /^tunnel/) print head, packet(0)
  else if (hex ~ /^4/) print head, packet(number(9, 1) == 17 ? 50 : 42), address(12), address(16), number(6, 2)
  hex = ""
}

/^listening on/ { print FILENAME, "ready" }

/^tcpdump:/ && !/verbose output|WARNING|data link type/ { print FILENAME, $0 }

/^[0-9]+ packets? (captured|dropped by kernel)/ && $1 { print FILENAME, "full" }

# A packet starts with its time and, on Ethernet, its MAC addresses.
/^[0-9]+[.][0-9]+ / {
  finish()
  sub(/,/, "", $4)
  head = FILENAME " " $1 " " ($3 == ">" ? $2 " " $4 : "- -")
}

$1 ~ /^0x[0-9a-f]+:$/ {
  $1 = ""
  gsub(/ /, "")
  hex = hex $0
}

END { finish() }
