# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Print Neutron's lists as JSON, each under "### NAME", with one login for all. Runs on Python 2.7 and 3.

The controller calls listing() with a login of its own. As a program, it exits with 69 if this Python has no usable openstacksdk.
Its arguments are the endpoints of a user's query, as UTF-8 in hexadecimal. If there are any, only their projects are listed.
"""

from __future__ import absolute_import, division, print_function

import binascii
import collections
import json
import os
import re
import socket
import struct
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
VALUES_PER_REQUEST = 100
MOST_PROJECTS = 8  # an address that more projects use is ambiguous anyway
ATTEMPTS = 3
# Neutron always has these, so a 404 comes from something else. Nothing can be compared without them.
CORE_COLLECTIONS = ("networks", "ports")
IPV4 = re.compile(r"\d+\.\d+\.\d+\.\d+\Z")
# The collections and filters that find the objects with a name, by the form of the name.
SEARCHES = (
    (re.compile(r"[0-9a-f-]{36}\Z"), [("ports", "device_id")] + [(kind, "id") for kind in ("ports", "networks", "routers", "floatingips")]),
    (IPV4, [("ports", "fixed_ips=ip_address"), ("floatingips", "floating_ip_address")]),
    (re.compile(r"([0-9a-f]{2}:){5}[0-9a-f]{2}\Z"), [("ports", "mac_address")]),
    (re.compile(r"[\w.-]+\Z"), [("ports", "name")]),
)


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


def get(neutron, url, proof=""):
    """Return the decoded JSON at a Neutron URL, or None for HTTP 404 with `proof` in its body. Raise NotListed for any other error."""
    response = neutron.get(url, raise_exc=False)
    if response.status_code == 404 and (not proof or proof in response.text):
        return None
    if response.status_code != 200:
        raise NotListed("Neutron returned HTTP %d" % response.status_code)
    return response.json()


def get_all(neutron, kind, query=SELECTION):
    """Return the objects on all pages of a collection such as "ports", or None if this Neutron does not have the collection.

    A later page is not found if the last object of the page before it has been deleted since. The listing then starts again.
    """
    for _attempt in range(ATTEMPTS):
        page = get(neutron, "/" + kind.replace("_", "-") + "?" + query)
        if page is None and kind in CORE_COLLECTIONS:
            raise NotListed("Neutron's endpoint returned HTTP 404 for its " + kind)
        if page is None:
            return None
        objects = []
        while page is not None:
            objects += page[kind]
            url = "".join(link["href"] for link in page.get(kind + "_links", []) if link["rel"] == "next")
            if not url:
                return objects
            page = get(neutron, url)
    raise NotListed("Neutron kept returning HTTP 404 for a later page of its " + kind)


def get_matching(neutron, kind, field, values, query=SELECTION):
    """Return the objects of a collection whose field has one of the values. Without values, Neutron would return all."""
    values = sorted(set(filter(None, values)))
    objects = []
    for start in range(0, len(values), VALUES_PER_REQUEST):
        filters = "".join("&%s=%s" % (field, value) for value in values[start : start + VALUES_PER_REQUEST])
        objects += get_all(neutron, kind, query + filters) or []
    return objects


def is_in_a_subnet(neutron, address):
    """Return whether an IPv4 address is in any of Neutron's subnets."""

    def bits(text):
        return struct.unpack("!I", socket.inet_aton(text))[0]

    prefixes = (subnet["cidr"].split("/") for subnet in get_all(neutron, "subnets", "fields=cidr&ip_version=4"))
    return any((bits(network) ^ bits(address)) >> (32 - int(length)) == 0 for network, length in prefixes)


def projects_of(neutron, names):
    """Return the projects that own the objects with these names, or an empty set if that does not narrow the lists.

    A name that Neutron does not know may belong to any project in MidoNet, unless it is an address outside the cloud.
    """
    projects = set()
    for name in names:
        searches = next((searches for form, searches in SEARCHES if form.match(name)), ())
        found = [entry for kind, field in searches for entry in get_matching(neutron, kind, field, [name], "fields=tenant_id")]
        owners = {entry["tenant_id"] for entry in found if entry.get("tenant_id")}
        is_outside = IPV4.match(name) and not found and not is_in_a_subnet(neutron, name)
        if not owners and not is_outside:
            return set()
        projects |= owners
    return projects if len(projects) <= MOST_PROJECTS else set()


def lists_of_projects(neutron, projects):
    """Return the objects of some projects by list name, with the shared and external networks that they use, and the routers on those."""

    def own(kind):
        return get_matching(neutron, kind, "tenant_id", projects)

    def merged(*lists):
        return list({entry["id"]: entry for entries in lists for entry in entries}.values())

    ports, routers, networks = own("ports"), own("routers"), own("networks")
    # A router's gateway port belongs to no project.
    ports = merged(ports, get_matching(neutron, "ports", "device_id", (router["id"] for router in routers)))
    foreign = {port["network_id"] for port in ports} - {network["id"] for network in networks}
    interfaces = get_matching(neutron, "ports", "network_id", foreign, SELECTION + "&device_owner=network:router_interface")
    foreign_routers = {port["device_id"] for port in interfaces} - {router["id"] for router in routers}
    ports = merged(ports, get_matching(neutron, "ports", "device_id", foreign_routers))
    networks = merged(networks, get_matching(neutron, "networks", "id", (port["network_id"] for port in ports)))
    # An admin can give a port the floating IP of another project.
    floating_ips = merged(own("floatingips"), get_matching(neutron, "floatingips", "port_id", (port["id"] for port in ports)))
    return collections.OrderedDict(
        [
            ("projects", [{"id": project} for project in sorted(projects)]),
            ("networks", networks),
            ("subnets", get_matching(neutron, "subnets", "network_id", (network["id"] for network in networks))),
            ("ports", ports),
            ("floating_ips", floating_ips),
            ("routers", routers + get_matching(neutron, "routers", "id", foreign_routers)),
        ]
    )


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
        page = get(neutron, "/security-groups/" + group_id, "SecurityGroupNotFound")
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


def all_lists(neutron, names=(), note_failure=lambda error: None):
    """Fetch Neutron's objects, and return them by list name, with None for a list that is missing or has failed.

    If `names` narrow them to some projects, the list "projects" says which. `note_failure` gets the error of each failed list.

    Raises:
        NotListed: Neutron returns an error, or the user lacks the admin role.
    """
    projects = projects_of(neutron, names)
    lists = lists_of_projects(neutron, projects) if projects else collections.OrderedDict()
    for name in ("networks", "subnets", "ports", "floating_ips", "routers", "agents"):
        try:
            if name not in lists:
                lists[name] = get_all(neutron, name.replace("_", ""))
        except NotListed as error:
            if name in CORE_COLLECTIONS:
                raise
            note_failure(error)
            lists[name] = None
    ports = lists["ports"]
    # Neutron hides this field from users who can only see their own project.
    if any("binding:host_id" not in port for port in ports):
        raise NotListed("Neutron shows only one project, because the admin role is missing")
    groups = groups_in_use(neutron, ports)
    lists["security_group_rules"] = [rule for group in groups for rule in group.pop("security_group_rules")]
    lists["security_groups"] = groups
    return lists


def listing(connection, names=()):
    """Fetch all lists over an openstacksdk connection, and return (text, the error of a list that has failed or "").

    For each list, the text has a line "### NAME" and a line of JSON.

    Raises:
        NotListed: Neutron cannot be reached or does not list everything. Other errors of openstacksdk are passed on.
    """
    errors = []
    try:
        lists = all_lists(connection.network, names, errors.append)
    except (exceptions.ConnectFailure, exceptions.ConnectTimeout, exceptions.DiscoveryFailure):
        raise NotListed("Neutron does not respond")
    except exceptions.EndpointNotFound:
        raise NotListed("no endpoint of Neutron is known")
    as_json = json.JSONEncoder(separators=(",", ":")).encode
    text = "".join("### %s\n%s\n" % (name, as_json(objects)) for name, objects in lists.items() if objects is not None)
    return text, "%s\n" % errors[0] if errors else ""


if __name__ == "__main__":
    try:
        listed, failure = listing(log_in(), [binascii.unhexlify(name).decode("utf-8", "replace") for name in sys.argv[1:]])
        sys.stdout.write(listed)
        sys.stderr.write(failure)
    except NotListed as error:
        sys.exit(str(error))
    except Exception:  # its text may quote credentials
        sys.exit("Neutron could not be queried: the OpenStack settings of the API host are unusable, or the response is not Neutron's")
