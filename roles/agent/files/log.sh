# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# agent.log: The agent's recent errors and warnings, from its default files, those that logback.xml names, or the journal.
#
# shellcheck disable=SC2154  # variables come from other parts of the script

date '+%s %Y-%m-%d %H:%M:%S %z'
find_service agent
logs=$service_root/var/log/midolman
words='event[.]agent[.]|Unable to update Health Monitor|Client session timed out|Unable to reconnect to ZooKeeper'
set -- "$logs/midolman.log" "$logs/minions.log" "$logs/midolman.event.log"
if [ ! -f "$1" ]; then
  named=$(sed -nE '/trace|metrics/!s:.*<[Ff]ile> *(/[^<$ ]*) *<.*:\1:p' "$service_root/etc/midolman/logback.xml" 2>/dev/null)
  for file in $named; do
    case $service_root$file in "$1" | "$2" | "$3") ;; *) set -- "$@" "$service_root$file" ;; esac
  done
  journal=$([ $# -gt 3 ] || journalctl -qb -o cat -n 10000 -u midolman 2>/dev/null | tail -c "${log_bytes:-1000000}")
  # The lines of systemd and the watchdog alone would pass for a log without errors.
  if printf %s "$journal" | grep -qE '^[0-9.-]{10} [0-9:.,]+ +(INFO|WARN|ERROR) '; then
    printf '%s\n' "$journal" | filter_log /var/log/journal 60000 "$words"
    exit
  fi
fi
log_records 60000 "$words" "$@"
