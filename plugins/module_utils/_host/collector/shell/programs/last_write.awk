# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Read the end of a log, and print the last time of day that is near the start of a line; see last_write in logs.sh.
#   modified  the log's modification time, in seconds since 1970

match(substr($0, 1, 200), /[0-9]?[0-9]:[0-9][0-9]:[0-9][0-9]( [AP]M)?/) { last = substr($0, RSTART, RLENGTH) }

END { if (last != "") print "### modified " modified ", last entry " last }
