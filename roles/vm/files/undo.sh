# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# vm.undo: After the opt-in tools only. Prints their results, undoes all but the debug logging at once, and lists what is left.
#
# shellcheck disable=SC2034  # some variables are read by other parts of the script, or only fill a position
# shellcheck disable=SC2035  # the file names start with a letter
# shellcheck disable=SC2154  # variables come from other parts of the script

find_service agent
for directory in "/var/run/midonet-undo.$tool_run".*; do
  cd "$directory" 2>/dev/null || continue
  section "${directory##*.}"
  case $directory in
    *.mm_trace) tail -c "+$(($(cat offset) + 1))" "$service_root/var/log/midolman/mm-trace.log" | head -c 500000; echo ;;
    *.probe) tail -n 1 errors ;;
    *.capture)
      # libpcap holds packets back for up to a second.
      sleep 1
      awk "$(include packet_headers.awk)" *:*
      ;;
  esac
  : >stop
done
cd /
# What earlier runs left goes too.
for directory in /var/run/midonet-undo.*; do
  undo_abandoned "$directory"
done
# A directory that is being removed has lost its timer already, and must not pass for abandoned.
is_undoing() {
  for directory in "/var/run/midonet-undo.$tool_run".*; do
    [ ! -e "$directory" ] || return 0
  done
  return 1
}
for second in 1 2 3 4 5 6 7 8 9 10 11 12; do
  is_undoing || break
  sleep 1
done
section left
for directory in "/var/run/midonet-undo.$tool_run".* /var/run/midonet-undo.debug; do
  if has_timer "$directory"
  then echo "timer $directory"
  elif [ -e "$directory" ]
  then echo "abandoned $directory"
  fi
done
section end
