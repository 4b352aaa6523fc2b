# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Read the end of a log and print its newest errors and warnings; see log_records in logs.sh.
#   file    the log's name
#   limit   how many bytes were read at most
#   budget  how many bytes to print at most
#   words   an extended regular expression for other records to keep, or empty

# The timestamp near the start of a line, or empty.
function time(text) {
  if (!match(substr(text, 1, 200), /[0-9][0-9][0-9][0-9][-.\/][0-9][0-9][-.\/][0-9][0-9][ T][0-9][0-9]:[0-9][0-9]:[0-9][0-9]/)) return ""
  return substr(text, RSTART, RLENGTH)
}

# Keep a line. `first` is true for the first line of a record.
function keep(text, first) {
  n++
  line[n] = text
  start[n] = first
}

{
  size += length($0) + 1
  text = substr($0, 1, 1000)
  head = substr(text, 1, 90)
  if (head ~ /^(SEVERE|WARNING): /) {
    # java.util.logging prints the time on the line before.
    if (before != "") keep(before, 1)
    keep(text, before == "")
    more = known = 1
    wanted = 1
  } else if (head ~ /^ ?\[?([0-9][0-9]|INFO |WARN |ERROR|FATAL|DEBUG|TRACE|log4j:|[A-Z][a-z][a-z] [0-9 ][0-9]?(, | [0-9][0-9]:))/) {
    known = 1
    # A record starts. If the log was cut, the lines before the first such start are torn from their record.
    if (NR > 1 && !whole) {
      whole = NR
      torn = n
      from = time(text)
    }
    wanted = head ~ /(^|[ :\[])(ERROR|WARN|WARNING|FATAL|SEVERE)[] :]/ || (words != "" && text ~ words)
    more = 0
    if (wanted) keep(text, 1)
  } else if (wanted && more < 5) {
    # The top of a stack trace.
    more++
    keep(text, 0)
  } else if (wanted && head ~ /^Caused by: /) {
    # Of the exceptions further down, only the innermost.
    if (more++ > 5) n--
    keep(text, 0)
  }
  before = head ~ /^[A-Z][a-z][a-z] [0-9][0-9]?, / ? text : ""
}

END {
  cut = size >= limit + 0
  # Drop the partial record.
  first = 0
  if (cut) first = whole ? torn : n

  # Go back as far as the budget allows, then forward to the start of a record.
  i = n
  while (i > first && (kept += length(line[i]) + 1) <= budget) i--
  left = i > first
  for (i++; i <= n && !start[i]; i++) ;

  # From which time on nothing is missing.
  if (left) from = i <= n ? time(line[i]) : "?"
  else if (!cut) from = ""
  else if (from == "") from = "?"

  printf "### %s%s\n", file, from == "" ? "" : " from " from
  for (; i <= n; i++) print line[i]
  # A log in an unknown format must not pass for one without errors. Any line that starts no record says so.
  if (!known && NR >= 10) print "..."
}
