# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Read `show ip bgp summary` and print the number of entries of the largest table.

/^RIB entries/ && $3 + 0 > most { most = $3 + 0 }

END { print most + 0 }
