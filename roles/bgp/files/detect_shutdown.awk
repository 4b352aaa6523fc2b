# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Copy `show ip bgp neighbors`, and exit with 1 if a peer shut its session down administratively.

{ print }

/received \(Cease\/Administrative/ { ended = 1 }

END { exit ended }
