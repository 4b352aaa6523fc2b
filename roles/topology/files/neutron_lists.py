# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Print Neutron's lists as JSON, each under "### NAME", with one login for all. Runs on Python 2.7 and 3.

The controller calls listing() with a login of its own. As a program, it exits with 69 if this Python has no usable openstacksdk.
"""

from __future__ import absolute_import, division, print_function

import collections
import json
import os
import sys

try:
    from keystoneauth1 import exceptions
    from openstack import config, connect
except ImportError:
    sys.exit(69)

FIELDS = """id name status admin_state_up mac_address fixed_ips security_groups network_id device_owner binding:host_id
provider:network_type agent_type host alive floating_ip_address fixed_ip_address port_id tenant_id device_id router_id mtu
port_security_enabled allowed_address_pairs routes external_gateway_info cidr gateway_ip enable_dhcp host_routes dns_nameservers
allocation_pools revision_number""".split()
SELECTION = "fields=" + "&fields=".join(FIELDS)


class NotListed(Exception):
    """The error raised when Neutron's objects cannot be listed. Its message contains no secrets, so it is safe to print."""

    pass  # needed on hosts, where the docstring is stripped


def log_in():
    """Log in to Keystone, and return the openstacksdk connection. Raise NotListed if the login fails.

    The cloud is the one that OS_CLOUD names, or else the one that the other environment variables define, or else a configured cloud,
    preferably with "admin" in its name.
    """
    clouds = config.OpenStackConfig().get_cloud_names()
    clouds = sorted(clouds, key=lambda name: (name != "envvars", "admin" not in name, name))
    connection = connect(cloud=os.environ.get("OS_CLOUD") or clouds[0])
    try:
        connection.session.get_auth_headers()
    except exceptions.ClientException:
        raise NotListed("the login of the API host at Keystone failed")
    return connection


def get(neutron, url):
    """Return the decoded JSON at a Neutron URL, or None for HTTP 404. Raise NotListed for any other status but 200."""
    response = neutron.get(url, raise_exc=False)
    if response.status_code == 404:
        return None
    if response.status_code != 200:
        raise NotListed("Neutron returned HTTP %d" % response.status_code)
    return response.json()


def get_all(neutron, kind, query=SELECTION):
    """Return the objects on all pages of a collection such as "ports", or None if this Neutron does not have the collection."""
    objects = []
    url = "/" + kind.replace("_", "-") + "?" + query
    while url:
        page = get(neutron, url)
        if page is None:
            return None
        objects += page[kind]
        links = page.get(kind + "_links", [])
        url = "".join(link["href"] for link in links if link["rel"] == "next")
    return objects


def groups_in_use(neutron, ports):
    """Fetch the security groups of these ports, with their rules, without making Neutron create a default group.

    Listing groups or rules creates the default group of the first project in the filter, or of our own project if there is no filter.
    Fetching by ID creates nothing. So groups are fetched by ID until a default group turns up, and the groups of the ports' projects are
    then listed with that group's project first in the filter. No fields are selected, because Neutron 13 would then omit the rules.
    """
    ports = [port for port in ports if port.get("security_groups")]
    projects = sorted({port["tenant_id"] for port in ports})
    port_counts = collections.Counter(group_id for port in ports for group_id in port["security_groups"])
    groups = {}
    for group_id, _count in port_counts.most_common():
        if group_id in groups:
            continue
        page = get(neutron, "/security-groups/" + group_id)
        if not page:
            continue
        group = page["security_group"]
        groups[group_id] = group
        while projects and group["name"] == "default" and group["tenant_id"]:
            filters = "tenant_id=" + "&tenant_id=".join([group["tenant_id"]] + projects[:100])
            for listed_group in get_all(neutron, "security_groups", filters) or []:
                groups[listed_group["id"]] = listed_group
            del projects[:100]
    return list(groups.values())


def all_lists(neutron):
    """Fetch Neutron's objects, and return them by list name, with None for a list that this Neutron does not have.

    Raises:
        NotListed: Neutron returns an error, or the user lacks the admin role.
    """
    lists = collections.OrderedDict()
    for name in ("networks", "subnets", "ports", "floating_ips", "routers", "agents"):
        lists[name] = get_all(neutron, name.replace("_", ""))
    ports = lists["ports"] or []
    # Neutron hides this field from users who can only see their own project.
    if any("binding:host_id" not in port for port in ports):
        raise NotListed("Neutron shows only one project, because the admin role is missing")
    groups = groups_in_use(neutron, ports)
    lists["security_group_rules"] = [rule for group in groups for rule in group.pop("security_group_rules")]
    lists["security_groups"] = groups
    return lists


def listing(connection):
    """Fetch all lists over an openstacksdk connection, and return them as text: for each, a line "### NAME" and a line of JSON.

    Raises:
        NotListed: Neutron cannot be reached or does not list everything. Other errors of openstacksdk are passed on.
    """
    try:
        lists = all_lists(connection.network)
    except (exceptions.ConnectFailure, exceptions.ConnectTimeout, exceptions.DiscoveryFailure):
        raise NotListed("Neutron does not respond")
    except exceptions.EndpointNotFound:
        raise NotListed("no endpoint of Neutron is known")
    as_json = json.JSONEncoder(separators=(",", ":")).encode
    return "".join("### %s\n%s\n" % (name, as_json(objects)) for name, objects in lists.items() if objects is not None)


if __name__ == "__main__":
    try:
        sys.stdout.write(listing(log_in()))
    except NotListed as error:
        sys.exit(str(error))
    except Exception as error:
        # Errors may quote credentials, so only their type is printed.
        sys.exit("Neutron could not be queried: " + type(error).__name__)
