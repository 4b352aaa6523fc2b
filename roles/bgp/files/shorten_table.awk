# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Read `show ip bgp` and print its start, the locally originated networks and the total.

NR <= 1000 || /^Displayed|^Total/ {
  print
  next
}

# Local routes have the weight 32768. A long prefix stands on a line of its own, before the rest of its route.
/ 32768 / {
  if (/^ /) print before
  print
}

{ before = $0 }
