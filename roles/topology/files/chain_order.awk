# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Read /chains and print "KIND OWNER ID" for each chain. Sorted, that keeps the chains of one object together. Run it with RS="}".

match($0, /"id" *: *"[0-9a-fA-F-]+"/) {
  id = substr($0, RSTART, RLENGTH)
  gsub(/^"id" *: *"|"$/, "", id)
  kind = "device"
  if ($0 ~ /"name" *: *"OS_SG_/) kind = "group"
  if ($0 ~ /"name" *: *"OS_PORT_/) kind = "port"
  owner = "-"
  if (match($0, /_[0-9a-f]+-[0-9a-f-]+/)) owner = substr($0, RSTART, RLENGTH)
  print kind, owner, id
}
