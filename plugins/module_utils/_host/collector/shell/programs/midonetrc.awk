# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Print one setting of .midonetrc as Python's configparser reads it; see midonetrc_setting in rest.sh.
#   wanted  its name, in lower case

# The first line may begin with a byte order mark.
NR == 1 { sub(/^[^ -~]+/, "") }
{ gsub(/^[ \t]+|[ \t\r]+$/, "") }
match($0, /^\[.*]/) { section = substr($0, 2, RLENGTH - 2) }
match($0, /[ \t]*[=:][ \t]*/) && tolower(substr($0, 1, RSTART - 1)) == wanted { value[section] = substr($0, RSTART + RLENGTH) }
END { print(("cli" in value) ? value["cli"] : value["DEFAULT"]) }
