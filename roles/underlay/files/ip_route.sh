# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# underlay.ip_route: The main IPv4 routing table, the policy rules, and the tables they refer to.

# Very old hosts have no ip.
if command -v ip >/dev/null 2>&1
then ip -4 route show
else netstat -rn
fi || exit
section rules
command -v ip >/dev/null 2>&1 || exit 0
ip -4 rule show
# In this mode, a route names only the ID of its nexthop object.
if grep -qsx 0 /proc/sys/net/ipv4/nexthop_compat_mode; then
  section nexthops
  ip nexthop show
fi
for table in $(ip -4 rule show 2>/dev/null | sed -n 's/.* lookup \([^ ]*\).*/\1/p' | sort -u); do
  case $table in
    main | \[*) ;;
    default)
      added=$(ip -4 route show table default 2>/dev/null | grep .) || continue
      section 'table default'
      printf '%s\n' "$added"
      ;;
    local)
      section 'local destinations'
      ip -4 route show table local 2>/dev/null | sed -n 's/^local \([^ ]*\) .*/\1/p'
      added=$(ip -4 route show table local 2>/dev/null | grep -v ' proto kernel ') || continue
      section 'table local'
      printf '%s\n' "$added"
      ;;
    *)
      section "table $table"
      ip -4 route show table "$table" 2>/dev/null
      ;;
  esac
done
