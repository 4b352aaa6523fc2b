#!/bin/sh
# Nova 34.0.0 lists the VMs that have any of several statuses, but the link to the next page keeps only one of them.
# A client that follows the link, as the API asks it to, silently loses the VMs with the other statuses after the first page.
# Seen: the link for status=ERROR&status=SHUTOFF has only status=SHUTOFF. A running Nova 22.0.1 lost a VM in ERROR that way.
set -eu
here=$(mktemp -d)
trap 'rm -rf "$here"' EXIT
cd "$here"
python3 -m venv venv
venv/bin/pip install --quiet --disable-pip-version-check --no-compile nova==34.0.0 WebOb==1.8.11 oslo.service==4.9.0 eventlet==0.41.4
printf '[DEFAULT]\ntransport_url = fake://\n' >nova.conf
venv/bin/python -W ignore - <<'PYTHON'
from urllib.parse import parse_qs, urlsplit

from nova import config, context, objects

config.parse_args([], default_config_files=["nova.conf"], configure_db=False)
objects.register_all()

from nova.api.openstack import wsgi
from nova.api.openstack.compute.views import servers

request = wsgi.Request.blank("/servers?status=ERROR&status=SHUTOFF&limit=1", base_url="http://nova.example/v2.1")
request.environ["nova.context"] = context.RequestContext("operator", "shop", is_admin=True)
full_page = [objects.Instance(id=1, uuid="6c0f5e1a-2b3c-4d5e-8f90-a1b2c3d4e5f6", display_name="web1")]
[link] = servers.ViewBuilder().index(request, full_page)["servers_links"]
seen = request.GET.getall("status"), parse_qs(urlsplit(link["href"]).query)["status"]
print(seen)
assert seen == (["ERROR", "SHUTOFF"], ["SHUTOFF"]), "it behaves differently now"
PYTHON
