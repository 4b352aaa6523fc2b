# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# underlay.firewall: Firewall rules and counters. Tables are only listed if their modules are loaded, because listing would load them.

listed=
if [ -e /proc/net/ip_tables_names ] && [ ! -r /proc/net/ip_tables_names ]; then
  listed=yes
  echo 'only root can list the loaded iptables tables' >&2
elif grep -q . /proc/net/ip_tables_names 2>/dev/null; then
  listed=yes
  if command -v iptables-legacy-save >/dev/null 2>&1
  then echo '# iptables-legacy' && iptables-legacy-save -c
  elif readlink -f "$(command -v iptables)" | grep -q nft
  then not_installed iptables-legacy-save
  elif command -v iptables-save >/dev/null 2>&1
  then iptables-save -c
  elif grep -qx filter /proc/net/ip_tables_names
  then iptables -t filter -L -n -v -x
  else listed=
  fi || echo '# legacy tables present, but not listed'
fi
# Even -V loads a module.
case $(is_loaded nf_tables && iptables -V 2>/dev/null) in
  *nf_tables*)
    listed=yes
    echo '# iptables (nf_tables)'
    # Without tables it prints nothing, and so it does for who is not root; the exit code tells.
    tables=$(iptables-save -c) || tables='# the tables of nf_tables were not listed'
    printf '%s\n' "${tables:-# table filter is not loaded}"
    ;;
esac
[ "$listed" ] || echo '# table filter is not loaded'
section queues
queues=/proc/net/netfilter/nfnetlink_queue
if [ -r $queues ]
then echo "# netfilter queues in use: $(grep -c . $queues)"
elif [ ! -e $queues ] && [ -r /proc/net/ip_tables_names ]
then echo '# netfilter queues in use: 0'
fi
section nft
if ! is_loaded nf_tables
then echo '# nf_tables is not loaded'
elif command -v nft >/dev/null 2>&1
then nft list ruleset && echo '# these are all rules'
else not_installed nft || true
fi
