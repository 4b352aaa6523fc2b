"""MidoNet's settings in ZooKeeper, at the real paths and in the real form: JSON since 5.0, and HOCON before."""

import json

from formats import mm_tools
from kazoo.exceptions import NoNodeError

SCHEMA = "schemas/agent"
DEFAULT_TEMPLATE = "templates/default"


def defaults(lab):
    return {
        "zookeeper.zookeeper_hosts": ",".join(lab["zookeeper"]),
        "zookeeper.root_key": lab["root_key"],
        "zookeeper.session_timeout": "30s",
        "zookeeper.session_gracetime": "30s",
        "cassandra.servers": ",".join(lab["cassandra"]),
        "cassandra.cluster": "midonet",
        "cassandra.replication_factor": max(1, len(lab["cassandra"])),
        "agent.midolman.bgp_keepalive": "3s",
        "agent.midolman.bgp_holdtime": "9s",
        "agent.midolman.bgp_connect_retry": "10s",
        "agent.router.bgp_zookeeper_holdtime": "5s",
        "agent.datapath.max_flow_count": 20000 if lab["generation"] == "legacy" else 1500000,
        "agent.datapath.vxlan_overlay_udp_port": lab["zone"]["udp_port"],
        "agent.datapath.vxlan_vtep_udp_port": 4789,
        "agent.loggers.root": "INFO",
    }


class Source:
    """A schema, a template or a host's own settings, as {dotted key: value}."""

    def __init__(self, client, lab, name):
        self.client, self.generation, self.path = client, lab["generation"], f"{lab['root_key']}/config/{name}"

    def read(self):
        """Read the settings from a flat copy in a child node, so that the lab needs no HOCON parser."""
        try:
            return json.loads(self.client.get(f"{self.path}/lab")[0])
        except NoNodeError:
            return {}

    def write(self, values):
        self.client.ensure_path(f"{self.path}/lab")
        self.client.set(f"{self.path}/lab", json.dumps(values).encode())
        self.client.set(self.path, mm_tools.stored(values, self.generation).encode())


def deploy_schema(client, lab):
    """Write the default settings to ZooKeeper, as the API does when it starts."""
    Source(client, lab, SCHEMA).write(defaults(lab))
