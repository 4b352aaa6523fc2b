# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Print the OS_* assignments of an openrc file as NAME=VALUE lines, without running it. One that only a shell could work out, such as a
# password that the file asks for, is left out.

# Move one shell word from `rest` to `word`, without its quotes and with the file's own variables expanded.
function take_word(    quote, c, name) {
  word = ""
  is_known = 1
  while (rest != "" && (quote != "" || rest !~ /^[ \t;]/)) {
    c = take(1)
    if (c == quote) quote = ""
    else if (quote == "'") word = word c
    else if (quote == "" && c ~ /["']/) quote = c
    else if (c == "\\" && (quote == "" || rest ~ /^[$`"\\]/)) word = word take(1)
    else if (c == "$" && match(rest, /^([A-Za-z0-9_]+|[{][A-Za-z0-9_]+[}])/)) {
      name = take(RLENGTH)
      gsub(/[{}]/, "", name)
      if (name in value) word = word value[name]
      else is_known = 0
    } else if (c == "`" || (c == "$" && rest ~ /^[{($@*#?!'-]/)) is_known = 0
    else word = word c
  }
  if (quote != "") is_known = 0
}

function take(count,    taken) {
  taken = substr(rest, 1, count)
  rest = substr(rest, count + 1)
  return taken
}

{
  rest = $0
  # A byte order mark, and a line end of Windows.
  gsub(/^[^ -~]+|\r$/, "", rest)
  assigns = 1
  while (match(rest, /[^ \t]/)) {
    take(RSTART - 1)
    if (rest ~ /^#/) break
    if (sub(/^(;|&&)/, "", rest)) {
      assigns = 1
      continue
    }
    take_word()
    if (!assigns || word ~ /^(export|declare|typeset|-x)$/) continue
    assigns = match(word, /^[A-Za-z_][A-Za-z0-9_]*=/)
    if (assigns && is_known) value[substr(word, 1, RLENGTH - 1)] = substr(word, RLENGTH + 1)
  }
}

END { for (name in value) if (name ~ /^OS_/) print name "=" value[name] }
