#!/bin/sh
# python-openstackclient 7.1.3 sends no request when `port set` is given a value that the port already has, and exits with 0.
# So `openstack port set --enable` cannot make Neutron notify its backend again. The server here is a stand-in that logs the requests.
# Seen: `port set --enable` on an enabled port sends only GET requests; `port set --disable` sends a PUT.
set -eu
here=$(mktemp -d)
trap 'rm -rf "$here"' EXIT
cd "$here"
python3 -m venv venv
venv/bin/pip install --quiet --disable-pip-version-check --no-compile python-openstackclient==7.1.3 openstacksdk==4.1.0 osc-lib==3.1.0
venv/bin/python - <<'PYTHON'
import json
import subprocess
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer

PORT = "7e3c5c91-6968-42a4-a4a9-994134c4f018"
methods = []


class Neutron(BaseHTTPRequestHandler):
    def do_GET(self):
        methods.append(self.command)
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        version = {"id": "v2.0", "status": "CURRENT", "links": [{"rel": "self", "href": url + "/v2.0/"}]}
        body = {"port": {"id": PORT, "admin_state_up": True}} if PORT in self.path else {"versions": [version]}
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())

    do_PUT = do_GET

    def log_message(self, *arguments):
        pass


def sends_update(option):
    methods.clear()
    subprocess.run(["venv/bin/openstack", "--os-auth-type", "none", "--os-endpoint", url, "port", "set", option, PORT], check=True)
    print(option, methods)
    return "PUT" in methods


server = HTTPServer(("127.0.0.1", 0), Neutron)
url = f"http://127.0.0.1:{server.server_port}"
threading.Thread(target=server.serve_forever, daemon=True).start()
assert (sends_update("--enable"), sends_update("--disable")) == (False, True), "it behaves differently now"
PYTHON
