#!/bin/sh
# Neutron 29.0.0 writes to its database when security groups are merely listed: it creates the default group of the caller's project.
# A read-only audit or monitoring tool therefore changes the cloud. This calls the ML2 plugin's handler of GET /v2.0/security-groups.
# Seen: the table securitygroups is empty before the listing, and holds ('auditor', 'default') after it.
set -eu
here=$(mktemp -d)
trap 'rm -rf "$here"' EXIT
cd "$here"
python3 -m venv venv
venv/bin/pip install --quiet --disable-pip-version-check --no-compile neutron==29.0.0 neutron-lib==5.2.0 oslo.service==4.9.0 eventlet==0.41.4
cat >neutron.conf <<CONF
[DEFAULT]
core_plugin = ml2
transport_url = fake://
notify_nova_on_port_status_changes = false
notify_nova_on_port_data_changes = false
[database]
connection = sqlite:///$here/neutron.sqlite
[oslo_concurrency]
lock_path = $here
[ml2]
type_drivers = local
CONF
venv/bin/python -W ignore - <<'PYTHON'
import sqlite3

from neutron import manager
from neutron.common import config
from neutron.db.migration.models import head
from neutron_lib import context
from neutron_lib.db import api
from neutron_lib.plugins import directory


def groups():
    return sqlite3.connect("neutron.sqlite").execute("select project_id, name from securitygroups").fetchall()


config.register_common_config_options()
config.init(["--config-file", "neutron.conf"])
head.get_metadata().create_all(api.get_context_manager().writer.get_engine())
manager.init()
before = groups()
directory.get_plugin().get_security_groups(context.Context("user", "auditor", roles=["member", "reader"]))
print(before, groups())
assert (before, groups()) == ([], [("auditor", "default")]), "it behaves differently now"
PYTHON
