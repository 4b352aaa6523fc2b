# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Read HTTP responses, each followed by "=== end", and print each under "### PATH" with no header but its content type.
#   paths  the requested paths, in order
# Run it with RS="}": mawk takes quadratic time to read a long line.

# Print a piece of a line. `end` is the newline, or empty if the line continues in the next record.
function show(text, end) {
  if (!begun) {
    begun = head = 1
    print "### " path[++shown]
  }
  if (!within) {
    if (text end == "=== end\n") {
      begun = 0
      return
    }
    wanted = !head || text ~ /^(HTTP|[Cc]ontent-[Tt]ype|$)/
    if (text == "") head = 0
  }
  if (wanted) printf "%s%s", text, end
  within = end == ""
}

BEGIN { split(paths, path, " ") }

{
  n = split((NR > 1 ? "}" : "") $0, line, "\n")
  for (i = 1; i < n; i++) show(line[i], "\n")
  if (line[n] != "") show(line[n], "")
}

END {
  if (within) print ""
}
