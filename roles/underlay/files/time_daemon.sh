# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# underlay.time_daemon: Whether a time daemon has selected a source, and how far off the clock is.

responded=
section chronyc
command -v chronyc >/dev/null 2>&1 && chronyc -n tracking && responded=yes
section chronyc_sources
command -v chronyc >/dev/null 2>&1 && chronyc -n sources
section ntpq
# ntpq exits with 0 even if no daemon responds.
command -v ntpq >/dev/null 2>&1 && ntpq -pn | grep '' && responded=yes
section ntpctl
command -v ntpctl >/dev/null 2>&1 && ntpctl -s status
section ntp-ctl
command -v ntp-ctl >/dev/null 2>&1 && ntp-ctl status && responded=yes
section running
[ -r /proc/1/stat ] || echo 'processes of other users are hidden (hidepid)' >&2
cat /proc/[0-9]*/comm 2>/dev/null | grep -x -E 'chronyd|ntpd|ntp-daemon|openntpd|phc2sys|systemd-timesyn' | sort -u
section timedatectl
# It makes D-Bus start systemd-timedated, so it is the last resort.
[ "$responded" ] || { command -v timedatectl >/dev/null 2>&1 && timedatectl status; }
