# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Read `show ip bgp` and print its heading, the paths to one network and the total.
#   address, length_of  the network's address and prefix length

!rows || /^Displayed|^Total/ {
  print
  if ($1 == "Network") rows = 1
  next
}

# A network follows the status codes. Its further paths leave that column empty.
match($0, /^[ *>=sudhrSRVINi]+[0-9]/) && RLENGTH <= 13 {
  split(substr($0, RLENGTH), word, " ")
  wanted = word[1] == address || word[1] == address "/" length_of
}

wanted
