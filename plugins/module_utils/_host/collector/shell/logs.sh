# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Read logs.

#:: last_write
# last_write FILE: print when a log was modified, and the time of day in its last entry. parsing/logtime.py derives its time zone from them.
last_write() {
  c_modified=$(date -r "$1" +%s 2>/dev/null) || return 0
  tail -c 65536 "$1" | awk -v modified="$c_modified" "$(include programs/last_write.awk)"
}

#:: filter_log
# filter_log NAME BYTES WORDS: do the work of log_records for the one log on standard input, which is cut to $log_bytes already.
filter_log() {
  awk -v file="$1" -v limit="${log_bytes:-1000000}" -v budget="$2" -v words="$3" "$(include programs/log_records.awk)"
}

#:: log_records
# log_records BYTES WORDS FILE…: under "### FILE", print up to BYTES of each log's newest errors, warnings and matches of WORDS (an optional
# extended regex), with short stack traces. Reads the last $log_bytes. If that omits entries, "### FILE from TIME" (or "from ?") marks where
# coverage starts. $log_age_s is passed on to the parser, which knows each log's time zone. FILE may be a pattern. Only regular files are
# read, because a terminal or pipe would block.
log_records() {
  c_bytes=$1 c_words=$2 c_text=''
  shift 2
  [ -z "$log_age_s" ] || echo "### last $log_age_s seconds"
  for c_file in "$@"; do
    [ -f "$c_file" ] || continue
    c_text=1
    if [ ! -r "$c_file" ]; then
      echo "$c_file: Permission denied" >&2
      continue
    fi
    last_write "$c_file"
    tail -c "${log_bytes:-1000000}" "$c_file" | filter_log "$c_file" "$c_bytes" "$c_words"
  done
  [ -n "$c_text" ] || echo "no log: $*" >&2
}
