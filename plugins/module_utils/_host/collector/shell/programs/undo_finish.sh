# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# The end of each script DIRECTORY/undo (see undo_timer.sh): end the tool's processes and remove its directory.
#
# shellcheck disable=SC2086  # lists of words are split on purpose
# shellcheck disable=SC2154  # the start of the script sets directory
# shellcheck disable=SC3013  # every shell has -ef, and POSIX since 2024

exec 2>/dev/null
read -r recorded <"$directory/timer"
timer='' others=''
for process in /proc/[0-9]*; do
  [ "$process/fd/9" -ef "$directory/undo" ] || continue
  if [ "$process" = "/proc/$recorded" ]
  then timer=$recorded
  else others="$others ${process#/proc/}"
  fi
done
rm -rf "$directory"
# On TERM, the timer would undo it a second time.
[ -z "$timer" ] || kill -s KILL "$timer"
[ -z "$others" ] || kill $others
[ ! -e "$directory" ]
