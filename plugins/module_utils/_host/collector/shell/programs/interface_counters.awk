# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Read /proc/net/dev and print "INTERFACE COUNTER PACKETS". Receive errors and drops both count as "refused".

sub(/:/, " ") {
  print $1, "received", $3
  print $1, "sent", $11
  print $1, "dropped_out", $13
  print $1, "refused", $4
  print $1, "refused", $5
}
