# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Read the paths that were requested, "--", and IDs, one on a line. Print the paths of the IDs that were not requested yet.
#   template  a path with "ID" in it
#   most      how many to print at most

$0 == "--" {
  reading_ids = 1
  next
}

!reading_ids {
  requested[$0]
  next
}

{
  at = index(template, "ID")
  path = substr(template, 1, at - 1) $0 substr(template, at + 2)
  if (path in requested || printed >= most) next
  requested[path]
  printed++
  print path
}
