# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Read the ports of a datapath as mm-dpctl shows them, and print their numbers as "#0 #1 ".
#   name  an extended regular expression for the quoted name of the ports to print

$1 == "Port" && $3 ~ ("^" name "$") { printf "%s ", $2 }
