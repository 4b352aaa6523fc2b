# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Arguments: DIRECTORY SECONDS UNDO [WORK]. The timer of undo_later in undo.sh. It runs in a session of its own.

trap left=0 HUP INT TERM PIPE
left=$2 tries=360
mkdir "$1" && cd "$1" || exit
echo armed
exec >/dev/null 2>&1
echo 0 >/proc/self/oom_score_adj
eval "$4" &
while [ "$left" -gt 0 ] && [ ! -e stop ]; do
  sleep 1
  left=$((left - 1))
done
until eval "$3" || [ "$tries" = 0 ]; do
  sleep 10
  tries=$((tries - 1))
done
rm -rf "$1"
kill -s KILL 0
