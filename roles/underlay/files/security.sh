# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# underlay.security: SELinux and AppArmor status and recent denials.

date '+%s %Y-%m-%d %H:%M:%S %z'
section selinux
if [ -r /sys/fs/selinux/enforce ] || [ -r /selinux/enforce ]; then
  cat "$(first_file /sys/fs/selinux/enforce /selinux/enforce)"
  echo
else echo Disabled
fi
section apparmor
if [ -r /sys/module/apparmor/parameters/enabled ]
then cat /sys/module/apparmor/parameters/enabled /sys/kernel/security/apparmor/profiles
else echo N
fi
section audit
# To ordinary users even the directory is closed.
if [ -d /var/log/audit ] && [ ! -x /var/log/audit ]; then echo '/var/log/audit: Permission denied' >&2; fi
[ ! -r /var/log/audit/audit.log ] ||
  tail -c 2000000 /var/log/audit/audit.log | grep -E 'type=AVC|apparmor="(DENIED|ALLOWED)"' | tail -n 200
