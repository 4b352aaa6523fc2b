# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Read logs.

#:: log_records
# log_records BYTES WORDS FILE…: under "### FILE", print up to BYTES of each log's newest errors, warnings and matches of WORDS (an optional
# extended regex), with short stack traces. Reads the last $log_bytes and keeps the last $log_age_s seconds, if set. If that omits entries,
# "### FILE from TIME" (or "from ?") marks where coverage starts. FILE may be a pattern. Only regular files are read, because a terminal or
# pipe would block.
log_records() {
  c_bytes=$1 c_words=$2 c_text='' c_since=''
  shift 2
  if [ -n "$log_age_s" ]; then
    c_since=$(date -d "@$(($(date +%s) - log_age_s))" '+%Y-%m-%d %H:%M:%S') ||
      echo "the date command cannot compute the time $log_age_s seconds ago" >&2
  fi
  for c_file in "$@"; do
    [ -f "$c_file" ] || continue
    c_text=1
    if [ ! -r "$c_file" ]; then
      echo "$c_file: Permission denied" >&2
      continue
    fi
    tail -c "${log_bytes:-1000000}" "$c_file" |
      awk -v file="$c_file" -v limit="${log_bytes:-1000000}" -v since="$c_since" -v budget="$c_bytes" -v words="$c_words" \
        "$(include programs/log_records.awk)"
  done
  [ -n "$c_text" ] || echo "no log: $*" >&2
}
