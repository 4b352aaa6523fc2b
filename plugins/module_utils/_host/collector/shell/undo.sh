# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Undo the changes of the opt-in tools, even if the connection is lost.

#:: undo_later
# undo_later DIRECTORY SECONDS UNDO [WORK]: start a timer that outlives the collector and the connection; succeeds once it is armed. The timer
# makes DIRECTORY, which is its lock, and runs WORK there. After SECONDS, on a signal, or when DIRECTORY/stop appears, it repeats UNDO until
# that succeeds (for an hour at most), removes DIRECTORY, and ends together with all of WORK.
undo_later() {
  c_text=$(
    unset MIDONET_COLLECTOR
    setsid sh -c "$(include programs/undo_timer.sh)" midonet-undo "$@" 2>&1 </dev/null &
  )
  [ "$c_text" != armed ] || return 0
  echo "the timer that undoes it could not be armed: $c_text" >&2
  return 1
}
