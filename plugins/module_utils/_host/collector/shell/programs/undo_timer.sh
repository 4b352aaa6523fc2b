# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Arguments: DIRECTORY SECONDS UNDO [WORK]. The timer of undo_later in undo.sh. It runs in a session of its own.
#
# DIRECTORY/undo   a script that undoes the tool. Every process of the tool has it open as descriptor 9
# DIRECTORY/timer  the timer's PID, until an attempt to undo has failed
#
# shellcheck disable=SC2016  # quoted code is expanded when it runs

trap left=0 HUP INT TERM PIPE
left=$2 tries=360
finish="$(include undo_finish.sh)"
undo="directory=$1; cd $1; { $3; } || exit; $finish"
mkdir "$1" && cd "$1" || exit
if ! { printf %s "$undo" >undo && echo $$ >timer; }; then
  rm -rf "$1"
  exit 1
fi
exec 9<undo
echo armed
exec 8>&1 >/dev/null 2>&1
echo 0 >/proc/self/oom_score_adj
# The tool has a session of its own, and ends by itself if this timer is killed. The caller waits until descriptor 8 is closed, so it
# changes nothing before both exist.
setsid sh -c 'exec 8>&-; eval "$2" & sleep "$1"; exec sh undo 9<&-' midonet-tool $(($2 + 5)) "$4" 9<undo &
exec 8>&-
while [ "$left" -gt 0 ] && [ ! -e stop ]; do
  sleep 1
  left=$((left - 1))
done
until sh -c "$undo" 9<&- || [ "$tries" = 0 ]; do
  rm -f timer
  sleep 10
  [ -e undo ] || exit
  tries=$((tries - 1))
done
