# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Spare a host that is short of memory.
#
# shellcheck disable=SC2034  # some variables are read by other parts of the script, or only fill a position

#:: c_memory
# c_memory: set c_free to the available memory in kB, or 0 if it is unknown.
c_memory() {
  c_free=0
  while read -r c_name c_size c_rest; do
    case $c_name in
      MemFree: | Buffers: | Cached:) c_free=$((c_free + c_size)) ;;
      MemAvailable:)
        c_free=$c_size
        break
        ;;
    esac
  done </proc/meminfo
}

#:: c_has_room
# c_has_room [COUNT]: test for enough memory to start a JVM, or so many.
c_has_room() {
  c_memory
  [ "$c_free" = 0 ] || [ "$c_free" -ge $((300000 * ${1:-1})) ]
}

#:: c_room
# c_room NUMBER: c_has_room, or else skip the command.
c_room() {
  c_has_room || {
    c_mark skip "$1" $((c_free / 1000)) >&3
    return 1
  }
}

#:: require_room_for
# require_room_for TOOL: c_has_room, or else say why the Java tool is not started and return 75.
require_room_for() {
  c_has_room && return
  echo "$((c_free / 1000)) MB of available memory are too little to start $1" >&2
  return 75
}
