# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Read the responses to /bridges/ID/dhcp and print "BRIDGE/dhcp/10.0.0.0_24" for each subnet.

/^### / {
  split($2, path, "/")
  next
}

{
  while (match($0, /"subnetPrefix" *: *"[0-9.]+"/)) {
    prefix = substr($0, RSTART, RLENGTH)
    $0 = substr($0, RSTART + RLENGTH)
    if (!match($0, /"subnetLength" *: *[0-9]+/)) break
    bits = substr($0, RSTART, RLENGTH)
    gsub(/[^0-9.]/, "", prefix)
    gsub(/[^0-9]/, "", bits)
    print path[3] "/dhcp/" prefix "_" bits
  }
}
