# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Read `show ip bgp neighbors json` and print each shutdown message below the line that names its peer.

/^  "/ { peer = $0 }

/"lastShutdownDescription"/ {
  print peer
  print
}
