# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Small helpers for any command.

#:: section
# section NAME: start a named section of the output.
section() {
  printf '### %s\n' "$*"
}

#:: first_file
# first_file A B…: print the first readable path, or print A and return 1.
first_file() {
  for c_file in "$@"; do
    if [ -r "$c_file" ]; then
      printf '%s\n' "$c_file"
      return 0
    fi
  done
  printf '%s\n' "$1"
  return 1
}

#:: not_installed
# not_installed PROGRAM: report a missing program as a shell does. The controller recognises this, and names the program's package.
not_installed() {
  echo "command not found: $1" >&2
  return 127
}

#:: find_python
# find_python: set python to the host's Python, 2.7 or 3. Returns 127 if there is none.
find_python() {
  for python in python3 python2 python python2.7 /usr/libexec/platform-python; do
    ! command -v "$python" >/dev/null || return 0
  done
  not_installed python3
}

#:: run_python
# run_python PROGRAM [ARGUMENT]: run the text of a program with the host's Python. Returns 127 if there is none.
run_python() {
  find_python || return
  # Python imports from its working directory, which another user may own.
  printf %s "$1" | (cd / && exec "$python" -E -S - ${2:+"$2"})
}

#:: probe
# probe NAME COMMAND…: print "### NAME", the output and "rc=N" in one write, because probes run concurrently. Returns the exit code.
probe() {
  c_name=$1
  shift
  c_text=$("$@" 2>&1)
  c_code=$?
  printf '### %s\n%src=%s\n' "$c_name" "${c_text:+$c_text$nl}" "$c_code"
  return "$c_code"
}

#:: choose_ping_interval
# choose_ping_interval: set ping_interval, in seconds. Old releases of ping let only root go below 0.2.
choose_ping_interval() {
  ping_interval=0.2
  # shellcheck disable=SC2034  # for the command
  [ "$(id -u)" != 0 ] || ping_interval=0.05
}

#:: together
# together COMMAND…: run the commands concurrently and print their output in order.
together() {
  c_one=$1
  shift
  case $# in
    0) eval "$c_one" </dev/null ;;
    *) together "$@" | { eval "$c_one" </dev/null; cat; } ;;
  esac
}
