# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Read `show bgp vrfs` and print "vrf:NAME" for each VRF, or "vrf:" if the daemon printed something else.

$1 == "DFLT" || $1 == "VRF" {
  print "vrf:" $6
  found = 1
}

END {
  if (NR && !found) print "vrf:"
}
