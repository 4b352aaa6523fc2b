#!/bin/sh
# When Neutron 29.0.0 deletes a security group, it also deletes the rules of other groups that name it, and publishes no event for them.
# A driver that mirrors rules by those events, as networking-midonet does, keeps a rule that refers to a group which is gone.
# Seen: deleting a rule publishes three events; deleting the group that a rule names takes the rule from the database and publishes none.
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
from neutron import manager
from neutron.common import config
from neutron.db.migration.models import head
from neutron_lib import context
from neutron_lib.callbacks import events, registry, resources
from neutron_lib.db import api
from neutron_lib.plugins import directory

config.register_common_config_options()
config.init(["--config-file", "neutron.conf"])
head.get_metadata().create_all(api.get_context_manager().writer.get_engine())
manager.init()
plugin, admin = directory.get_plugin(), context.get_admin_context()
OWNER = {"project_id": "shop", "tenant_id": "shop"}
published = []


def note(_resource, event, _trigger, payload):
    published.append((event, payload.resource_id))


def new_group(name):
    return plugin.create_security_group(admin, {"security_group": {"name": name, "description": "", **OWNER}})["id"]


def new_rule(group, remote_group, port):
    fields = {"direction": "ingress", "ethertype": "IPv4", "protocol": "tcp", "port_range_min": port, "port_range_max": port}
    remote = {"remote_group_id": remote_group, "remote_ip_prefix": None, "remote_address_group_id": None}
    return plugin.create_security_group_rule(admin, {"security_group_rule": {"security_group_id": group, **fields, **remote, **OWNER}})["id"]


def outcome(rule):
    """Whether the rule still exists, and the events about it."""
    exists = bool(plugin.get_security_group_rules(admin, filters={"id": [rule]}))
    return exists, [event for event, about in published if about == rule]


for event in (events.BEFORE_DELETE, events.PRECOMMIT_DELETE, events.AFTER_DELETE):
    registry.subscribe(note, resources.SECURITY_GROUP_RULE, event)
web, db = new_group("web"), new_group("db")
by_itself, with_the_group = new_rule(db, web, 22), new_rule(db, web, 5432)
plugin.delete_security_group_rule(admin, by_itself)
plugin.delete_security_group(admin, web)
seen = outcome(by_itself), outcome(with_the_group)
print(seen)
assert seen == ((False, ["before_delete", "precommit_delete", "after_delete"]), (False, [])), "it behaves differently now"
PYTHON
