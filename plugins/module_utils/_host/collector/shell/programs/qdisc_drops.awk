# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Read `tc -s qdisc show` and print "INTERFACE COUNTER PACKETS" for the packets that each queue dropped.

$1 == "qdisc" {
  link = $5
  if ($2 == "ingress") name = "dropped_in"
  else if ($2 == "clsact") name = "filtered"
  else if ($6 == "root") name = "dropped_out"
  else name = ""
}

$1 == "Sent" && name && sub(/,/, "", $7) { print link, name, $7 }
