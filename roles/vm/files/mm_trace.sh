# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# vm.mm_trace: With midonet_mm_trace only. Adds a tracer for about 20 packets between two VMs.
#
# shellcheck disable=SC2154  # variables come from other parts of the script
# shellcheck disable=SC2086  # lists of words are split on purpose

find_service agent
others=$(in_service agent mm-trace list) || exit
# "remove" takes every equal tracer with it, so ours gets a limit that no other has.
limit=20
while printf '%s\n' "$others" | grep -q -e "--limit $limit "; do limit=$((limit + 1)); done
tracer="--debug --limit $limit $(printf -- '--%s %s ' $tracer_match)"
# Tracers end with the agent.
undo="$c_services in_service agent mm-trace remove $tracer || ! grep -qs 'midolman[.]Midolman' /proc/[0-9]*/cmdline"
undo_later "/var/run/midonet-undo.$tool_run.mm_trace" 60 "$undo" || exit
{ wc -c <"$service_root/var/log/midolman/mm-trace.log" || echo 0; } 2>/dev/null >"/var/run/midonet-undo.$tool_run.mm_trace/offset"
in_service agent mm-trace add $tracer
