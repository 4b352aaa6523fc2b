# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Undo the changes of the opt-in tools, even if the connection is lost.

#:: undo_later
# undo_later DIRECTORY SECONDS UNDO [WORK]: start a timer that outlives the collector and the connection; succeeds once it is armed. The timer
# makes DIRECTORY, which is its lock, and runs WORK there. After SECONDS, on a signal, or when DIRECTORY/stop appears, it repeats UNDO until
# that succeeds (for an hour at most), ends WORK and removes DIRECTORY. `sh DIRECTORY/undo` does the same without the timer.
undo_later() {
  undo_abandoned "$1"
  c_text=$(
    unset MIDONET_COLLECTOR
    setsid sh -c "$(include programs/undo_timer.sh)" midonet-undo "$@" 2>&1 </dev/null &
  )
  [ "$c_text" != armed ] || return 0
  echo "the timer that undoes it could not be armed: $c_text" >&2
  return 1
}

#:: undo_abandoned
# undo_abandoned DIRECTORY: if the directory has lost its timer, undo its tool now. Fails if the directory remains for that reason.
undo_abandoned() {
  [ -d "$1" ] && ! has_timer "$1" || return 0
  if [ -s "$1/undo" ]
  then sh "$1/undo" >/dev/null
  else rm -rf "$1"
  fi
}

#:: has_timer
# has_timer DIRECTORY: test whether its timer is running. The open file tells it from a process that was given the same PID later.
# shellcheck disable=SC3013  # every shell has -ef, and POSIX since 2024
has_timer() {
  [ -r "$1/timer" ] && read -r c_pid <"$1/timer" && [ "/proc/$c_pid/fd/9" -ef "$1/undo" ]
}
