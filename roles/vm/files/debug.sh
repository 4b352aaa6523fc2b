# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# vm.debug: With midonet_debug_minutes only. Sets this agent's log level to DEBUG; a timer on the host restores it.
#
# shellcheck disable=SC2154  # variables come from other parts of the script

directory=/var/run/midonet-undo.debug
undo_abandoned "$directory" || exit
# Only the host's own value: one that comes from a template must come from there again. Exit code 11: it has none.
get='in_service agent mn-conf get -h local --host-only agent.loggers.root'
old=$($get)
case $? in
  0) restore="echo 'agent.loggers.root = $(printf %s "${old##*=}" | tr -cd A-Za-z)' | in_service agent mn-conf set -h local" ;;
  11) restore='in_service agent mn-conf unset -h local agent.loggers.root' ;;
  *) exit 1 ;;
esac
case $old in *DEBUG* | *TRACE*) echo 'the agent already has debug logging on' >&2; exit 1 ;; esac
# A level that somebody has chosen in the meantime stays.
undo="$c_services level=\$($get); case \$?:\$level in 0:*DEBUG*) $restore ;; 0:* | 11:*) ;; *) false ;; esac"
undo_later "$directory" $((debug_minutes * 60)) "$undo" || exit
# 2015.06 garbles a setting that is given as an argument.
echo 'agent.loggers.root = DEBUG' | in_service agent mn-conf set -h local
