# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# agent.files: Age, size and owner of the configuration and log files of MidoNet and its dependencies.

date '+%s %Y-%m-%d %H:%M:%S %z'
for place in /etc/midolman /etc/midonet /etc/midonet-cluster /etc/quagga /etc/frr /etc/zookeeper/conf /etc/cassandra \
  /var/log/midolman /var/log/quagga /var/log/zookeeper /var/log/cassandra /var/log/tomcat* /var/log/midonet-cluster /root; do
  if [ -d "$place" ] && ! { [ -r "$place" ] && [ -x "$place" ]; }; then echo "$place: Permission denied" >&2; fi
done
set --
for file in /etc/midonet_host_id.properties /etc/midolman/*.* /etc/midonet/midonet.conf /etc/midonet-cluster/*.* \
  /var/log/midolman/midolman.log /var/log/midolman/midolman.event.log /var/log/midolman/mm-trace.log \
  /var/log/midolman/upstart-stderr.log /var/log/midolman/minions*.log /var/log/midolman/minions/minions.log \
  /var/log/midolman/*.hprof /var/log/midolman/quagga.*/bgpd.log /var/log/quagga/bgpd*.log \
  /etc/quagga/*.conf /etc/quagga/daemons /etc/frr/*.conf /etc/frr/daemons \
  /etc/zookeeper/conf/zoo.cfg /etc/zookeeper/zoo.cfg /opt/zookeeper/conf/zoo.cfg /var/log/zookeeper/zookeeper*.log \
  /var/log/zookeeper/zookeeper*.out /etc/cassandra/*.* /etc/cassandra/conf/*.* /var/log/cassandra/*.log \
  /usr/share/midonet-api/WEB-INF/web.xml /usr/share/midonet-api/WEB-INF/classes/logback.xml /var/log/tomcat*/catalina.out \
  /var/log/tomcat*/midonet-api*.log /var/log/midonet-cluster/*.log /root/.midonetrc \
  /var/lib/cassandra/*.hprof /var/log/cassandra/*.hprof; do
  [ ! -e "$file" ] || set -- "$@" "$file"
done
# For each opt-in tool of an earlier run: the file of its timer if that is running, else its undo script, else its directory.
for place in /var/run/midonet-undo.*; do
  if has_timer "$place"
  then place=$place/timer
  elif [ -s "$place/undo" ]
  then place=$place/undo
  fi
  [ ! -e "$place" ] || set -- "$@" "$place"
done
[ $# -eq 0 ] || stat -L -c '%Y %s %a %U %n' "$@"
