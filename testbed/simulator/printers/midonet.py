# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""MidoNet's own tools and files of both generations: mm-dpctl, packages, configuration, the agent's logs."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import timedelta

from formats import mm_dpctl, mm_tools

from simulator.devices import datapath_ports
from simulator.model import VERSION, Agent, Clock, Counters, Datapath, Fleet, Generation, Host
from simulator.printers.system import date_line, local_time

# ---- mm-dpctl


def _stats(received: Counters, sent: Counters, round: int) -> str:
    r, s = received.at(round), sent.at(round)
    return (
        f"Stats{{rxPackets={r[1]}, txPackets={s[1]}, rxBytes={r[0]}, txBytes={s[0]}, "
        f"rxErrors={r[2]}, txErrors={s[2]}, rxDropped={r[3]}, txDropped={s[3]}}}"
    )


def show(host: Host, datapath: Datapath, round: int) -> tuple[str, str, int]:
    """Render `mm-dpctl … show`, as (stdout, stderr, exit code)."""
    if not datapath.exists:
        if host.generation == "legacy":
            told = "03:14:09.120 ERROR [] Mmdpctl -  Error while retrieving the datapath: {}\n"
            return told + "java.lang.RuntimeException: Could not find datapath: midonet\n", "", 255
        loaded = host.kernel.ovs_loaded or host.kernel.ovs_built_in
        return "", mm_dpctl.error_b(mm_dpctl.NO_DATAPATH if loaded else mm_dpctl.NO_MODULE), 1
    late = round - 1
    flows = datapath.flows + late * datapath.more_flows
    hits = datapath.hits + late * datapath.more_hits
    lost = datapath.lost + late * datapath.more_lost
    misses = datapath.misses + late * datapath.more_misses
    if host.generation == "legacy":
        head = f"Datapath name   : midonet\nDatapath index : {datapath.index}\nDatapath Stats: \n  Flows :{flows}\n  Hits  :{hits}\n  Lost  :{lost}\n  Misses:{misses}\n"
        rows = (f'Port #{number} "{name}"  {kind}  {_stats(r, s, round)}\n' for number, name, kind, r, s in datapath_ports(host))
    else:
        head = f"Name: midonet\nIndex: {datapath.index}\nSupports megaflows: yes\nStats:\n  Flows  {flows}\n  Hits   {hits}\n  Lost   {lost}\n  Misses {misses}\n"
        # The kernel's order is that of a hash table.
        ports = sorted(datapath_ports(host), key=lambda port: (port.number * 7) % 11)
        rows = (f"Port #{number} '{name}' {kind} {_stats(r, s, round)}\n" for number, name, kind, r, s in ports)
    return head + "".join(rows), "", 0


# ---- files and logs of the agent


def packages(host: Host) -> tuple[str, str, int]:
    """Render MidoNet packages from `dpkg-query` or rpm as (stdout, stderr, exit code).

    ZooKeeper and Cassandra hosts have none.
    """
    rpm = bool(host.redhat_release)
    version = VERSION[host.generation] + ("-1.0.el7 installed" if rpm else " ii ")
    lines = []
    if host.agent:
        lines.append(f"midolman {version.replace(VERSION[host.generation], host.agent.version or VERSION[host.generation])}")
    if host.api:
        lines.append(f"{'midonet-api' if host.generation == 'legacy' else 'midonet-cluster'} {version}")
        lines.append(f"python-midonetclient {version}")
    text = "".join(f"{line}\n" for line in lines)
    # rpm prints no error for packages that are not installed.
    complaint = (
        ""
        if text or rpm
        else "".join(f"dpkg-query: no packages found matching {name}*\n" for name in ("midolman", "midonet", "python-midonetclient"))
    )
    return text, complaint, 1 if complaint else 0


def config(zookeeper: Sequence[str], cassandra: Sequence[str], root_key: str, path: str) -> str:
    """Render midolman.conf or midonet.conf under a heading with its path."""
    text = f"### {path}\n[zookeeper]\nzookeeper_hosts = {','.join(zookeeper)}\nroot_key = {root_key}\nsession_gracetime = 30000\n\n"
    if cassandra:
        text += f"[cassandra]\nservers = {','.join(cassandra)}\nreplication_factor = 1\ncluster = midonet\n\n"
    return text


def host_id(agent: Agent) -> str:
    return f"#Tue Mar 03 10:11:12 JST 2026\nhost_uuid={agent.host_id}\n"


def watchdog_log(agent: Agent, clock: Clock, generation: Generation) -> str:
    """Render the time of the host, then the end of upstart-stderr.log."""
    text = ""
    for place, (ago, status) in enumerate(sorted(agent.restarts, reverse=True)):
        when = local_time(clock) - timedelta(seconds=ago)
        text += mm_tools.watchdog(generation, when, "died", status=status)
        text += mm_tools.watchdog(generation, when + timedelta(seconds=1), *mm_tools.STARTS, pid=20_000 + 57 * place)
    return date_line(clock, "%Y-%m-%d %H:%M:%S %z") + "".join(text.splitlines(keepends=True)[-200:])


def environment(agent: Agent) -> str:
    """Render midolman-env.sh and logback.xml, each under a heading with its path."""
    disabled = "export WATCHDOG_DISABLE=1\n" if agent.watchdog_disabled else ""
    return (
        f'### /etc/midolman/midolman-env.sh\nMAX_HEAP_SIZE="2048M"\nHEAP_NEWSIZE="1600M"\n{disabled}\n'
        f"### /etc/midolman/logback.xml\n{logback('midolman', agent.log_level)}\n"
    )


def logback(program: str, level: str) -> str:
    return (
        f'<configuration scan="true">\n    <appender name="LOG-FILE" class="ch.qos.logback.core.rolling.RollingFileAppender">\n'
        f"        <file>${{{program}.log.dir}}/{program}.log</file>\n    </appender>\n"
        f'    <root level="{level}">\n        <appender-ref ref="LOG-FILE" />\n    </root>\n</configuration>\n'
    )


def settings(which: str, agent: Agent | None, zookeeper: Sequence[str], cassandra: Sequence[str], generation: Generation) -> str:
    """Render `mn-conf dump` without descriptions, for one host ("local") or for the template of all hosts ("default")."""
    old = generation == "legacy"
    values: dict[str, object] = {
        "agent.cassandra.cluster": "midonet",
        "agent.datapath.max_flow_count": agent.max_flow_count if agent else 20_000 if old else 1_500_000,
        "agent.datapath.send_buffer_pool_max_size": 4096,
        "agent.datapath.vxlan_overlay_udp_port": agent.overlay_port if agent else 6677,
        "agent.datapath.vxlan_vtep_udp_port": 4789,
        "agent.loggers.root": agent.log_level if agent else "INFO",
        "agent.midolman.bgp_connect_retry": "120s",
        "agent.midolman.bgp_holdtime": "180s",
        "agent.midolman.bgp_keepalive": "60s",
        "agent.midolman.dhcp_mtu": 1500,
        "agent.midolman.input_channel_threading": "one_to_many",
        "agent.midolman.simulation_threads": 1,
        "agent.router.bgp_zookeeper_holdtime": "5s",
        "agent.router.max_bgp_peer_routes": 200,
        "cassandra.cluster": "midonet",
        "cassandra.replication_factor": 1,
        "cassandra.servers": ",".join(cassandra),
        **({} if old else {"cluster.loggers.root": "INFO", "cluster.rest_api.enabled": True, "cluster.rest_api.http_port": 8181}),
        "zookeeper.root_key": "/midonet/v1" if old else "/midonet",
        "zookeeper.session_gracetime": "30s",
        "zookeeper.session_timeout": "30s",
        "zookeeper.zookeeper_hosts": ",".join(zookeeper),
    }
    return f"### {which}\n{mm_tools.dump(values, generation)}"


def tracers(agent: Agent) -> tuple[str, str, int]:
    """Render `mm-trace list`, which queries the agent over JMX.

    No tracers are set.
    """
    return ("", "", 0) if agent.running else ("", mm_tools.no_agent("mm-trace"), 1)


def meters(fleet: Fleet, host: Host, agent: Agent) -> tuple[str, str, int]:
    """Render `mm-meter list`: devices, then both directions of each port."""
    if not agent.running:
        return "", mm_tools.no_agent("mm-meter"), 1
    ports = [*(one.port for one in host.speakers), *(vm.port for vm in host.vms if vm.bound and vm.in_datapath)]
    lines = [f"meters:device:{fleet.router_id}"] + [f"meters:device:{fleet.bridge_id}"] * bool(host.vms)
    return (
        "".join(f"{line}\n" for line in [*lines, *(f"meters:port:{direction}:{port}" for port in ports for direction in ("tx", "rx"))]),
        "",
        0,
    )


def metrics(host: Host, agent: Agent) -> str:
    """Render the host's time, then the end of midolman.metrics.log if the agent writes one (5.x only)."""
    text = date_line(host.clock, "%Y-%m-%d %H:%M:%S %z")
    if not agent.metrics or host.generation == "legacy":
        return text
    when = f"{local_time(host.clock) - timedelta(seconds=20):%Y.%m.%d %H:%M:%S}.123 {host.name} -"
    base = "org.midonet"
    rate = f"mean_rate={agent.htb_drops_per_s / 9:g}, m1={agent.htb_drops_per_s:g}, m5={agent.htb_drops_per_s / 2:g}, m15={agent.htb_drops_per_s / 4:g}, rate_unit=events/second"
    return (
        f"{text}{when} type=COUNTER, name={base}.midolman.monitoring.metrics.PacketPipelineCounter.worker-0.packetsOnHold, count={agent.on_hold}\n"
        f"{when} type=METER, name={base}.midolman.monitoring.metrics.PacketPipelineMeter.worker-0.packetQueue.overflow, count=0, mean_rate=0, m1=0, m5=0, m15=0, rate_unit=events/second\n"
        f"{when} type=METER, name={base}.netlink.NetlinkMeter.htbDrops, count={round(agent.htb_drops_per_s * 900)}, {rate}\n"
    )


def api_config(generation: Generation, zookeeper: Sequence[str]) -> str:
    """Render the configuration files of the API server and midonet-cli, each under a heading with its path."""
    port = 8080 if generation == "legacy" else 8181
    client = (
        f"### /root/.midonetrc\n[cli]\napi_url = http://127.0.0.1:{port}/midonet-api\npassword = ***REDACTED***\nproject_id = admin\n\n"
    )
    if generation == "v5":
        return f"### /etc/midonet-cluster/logback.xml\n{logback('midonet-cluster', 'INFO')}\n{client}"
    parameters = {
        "rest_api-base_uri": "http://localhost:8080/midonet-api",
        "auth-auth_provider": "org.midonet.cluster.auth.keystone.v2_0.KeystoneService",
        "keystone-service_protocol": "http",
        "keystone-admin_token": "***REDACTED***",
        "zookeeper-zookeeper_hosts": ",".join(zookeeper),
        "zookeeper-midolman_root_key": "/midonet/v1",
    }
    rows = "".join(
        f"  <context-param>\n    <param-name>{name}</param-name>\n    <param-value>{value}</param-value>\n  </context-param>\n"
        for name, value in parameters.items()
    )
    web = f'<?xml version="1.0" encoding="UTF-8"?>\n<web-app>\n  <display-name>MidoNet API</display-name>\n{rows}</web-app>\n'
    where = "/usr/share/midonet-api/WEB-INF"
    return f"### {where}/web.xml\n{web}\n### {where}/classes/logback.xml\n{logback('midonet-api', 'INFO')}\n{client}"
