# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Join the lines "seen SENDER TAG" into one for each sender, and "uplink INTERFACE TAG" into one for each uplink.

{ tags[$1 " " $2] = tags[$1 " " $2] " " $3 }

END { for (sender in tags) print sender tags[sender] }
