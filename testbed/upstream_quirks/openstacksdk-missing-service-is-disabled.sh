#!/bin/sh
# openstacksdk 4.27.0 does not raise EndpointNotFound for a service that is missing from Keystone's catalog, as 4.1.0 does.
# `connection.network` succeeds, and the first call on it raises ServiceDisabledException, which is no EndpointNotFound and says that
# "its configuration could not be loaded". The server here is a stand-in for Keystone; Keystone 25.0.0 gave the same exception.
# Seen: 4.1.0 "attribute EndpointNotFound", 4.27.0 "call ServiceDisabledException".
set -eu
here=$(mktemp -d)
trap 'rm -rf "$here"' EXIT
cd "$here"
cat >ask.py <<'PYTHON'
import json
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer

import openstack
from keystoneauth1.exceptions import EndpointNotFound


class Keystone(BaseHTTPRequestHandler):
    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        catalog = [{"type": "identity", "endpoints": [{"interface": "public", "url": url}]}]
        self.send_response(201)
        self.send_header("X-Subject-Token", "token")
        self.end_headers()
        self.wfile.write(json.dumps({"token": {"expires_at": "2999-01-01T00:00:00Z", "methods": ["password"], "catalog": catalog}}).encode())

    def log_message(self, *arguments):
        pass


server = HTTPServer(("127.0.0.1", 0), Keystone)
url = f"http://127.0.0.1:{server.server_port}/v3"
threading.Thread(target=server.serve_forever, daemon=True).start()
connection = openstack.connect(auth_type="v3password", auth_url=url, user_id="someone", password="made-up", project_id="some")
step = "attribute"
try:
    network = connection.network
    step = "call"
    network.get("/networks")
except EndpointNotFound:
    print(step, "EndpointNotFound")
except Exception as error:
    print(step, type(error).__name__)
PYTHON
python3 -m venv venv
expect() {
    venv/bin/pip install --quiet --disable-pip-version-check --no-compile "openstacksdk==$1"
    seen=$(venv/bin/python ask.py)
    echo "$1: $seen"
    [ "$seen" = "$2" ]
}
expect 4.1.0 "attribute EndpointNotFound"
expect 4.27.0 "call ServiceDisabledException"
