# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Read JSON objects and print the IDs of those that have all the given fields set. Run it with RS="}".
#   fields  the names of the fields

BEGIN { n = split(fields, field, " ") }

{
  # A name may hold a brace: what follows belongs to the same object.
  if (match($0, /"id" *: *"[0-9a-fA-F-]+"/)) {
    id = substr($0, RSTART, RLENGTH)
    sub(/^"id" *: *"/, "", id)
    sub(/"$/, "", id)
    object = ""
  }
  if (id == "") next
  object = object $0
  for (i = 1; i <= n; i++) if (object !~ "\"" field[i] "\" *: *(\"[^\"]|[1-9]|true)") next
  print id
  id = ""
}
