# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Private CAs and TLS errors at MidoNet's API and Keystone, with real TLS servers. Only an outage may bring back the saved hosts."""

from __future__ import annotations

import ipaddress
import json
import os
import socketserver
import ssl
import subprocess
import sys
import threading
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions.api_access import open_api
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.inventory import host_cache
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.inventory.client import ApiError, ApiUnavailable, Refused
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.inventory.login import log_in_to_keystone
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

from tests.support import ROOT
from tests.support.hosts import recorded_api

RELEASE = "midonet-5.6.0"


@pytest.fixture(autouse=True)
def without_settings(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("HOME", str(tmp_path))
    monkeypatch.setenv("OS_CLIENT_CONFIG_FILE", str(tmp_path / "clouds.yaml"))
    for name in ("OS_CACERT", "OS_CLOUD", "OS_AUTH_URL", "XDG_STATE_HOME"):
        monkeypatch.delenv(name, raising=False)


def self_signed(file: str, address: str = "127.0.0.1", days_left: int = 1) -> ssl.SSLContext:
    """Write a certificate that is its own CA, and return the settings of a server that presents it."""
    key = ec.generate_private_key(ec.SECP256R1())
    name = x509.Name.from_rfc4514_string(f"CN={file}")
    expires = datetime.now(UTC) + timedelta(days=days_left)
    builder = x509.CertificateBuilder(name, name, key.public_key(), 1, expires - timedelta(days=9), expires)
    builder = builder.add_extension(x509.SubjectAlternativeName([x509.IPAddress(ipaddress.ip_address(address))]), critical=False)
    pem = serialization.Encoding.PEM
    Path(file).write_bytes(builder.sign(key, hashes.SHA256()).public_bytes(pem))
    Path("key.pem").write_bytes(key.private_bytes(pem, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()))
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(file, "key.pem")
    return context


def log_in(url: str | None = None, cloud: str = "") -> str:
    """Log in with ./.midonetrc, and return the CA file that was needed."""
    options = {"api_url": url, "midonetrc": ".midonetrc", "timeout": 240, "validate_certs": True}
    client, settings = open_api(options.get, cloud)
    assert client.log_in(settings.credentials) == recorded_api.TOKEN
    return client.ca_file


def write_clouds(**clouds: object) -> None:
    Path("clouds.yaml").write_text(json.dumps({"clouds": clouds}))


@pytest.mark.parametrize("trusted_by", ["OS_CACERT", "clouds.yaml", "SSL_CERT_FILE"])
def test_the_right_ca_is_used_whichever_setting_names_it(tmp_path, monkeypatch, trusted_by):
    """One setting names the API's CA, and the other two name an unrelated one."""
    self_signed("other.pem")
    ca_files = dict.fromkeys(["OS_CACERT", "clouds.yaml", "SSL_CERT_FILE"], "other.pem") | {trusted_by: "api.pem"}
    write_clouds(ours={"cacert": ca_files["clouds.yaml"]}, theirs={"cacert": "api.pem"})
    monkeypatch.setenv("OS_CACERT", ca_files["OS_CACERT"])
    monkeypatch.setenv("SSL_CERT_FILE", ca_files["SSL_CERT_FILE"])
    with recorded_api.api(RELEASE, tmp_path, self_signed("api.pem")):
        extra_ca_file = log_in(cloud="ours")
    # SSL_CERT_FILE is the system's own store, so no extra file is needed.
    assert extra_ca_file == ("" if trusted_by == "SSL_CERT_FILE" else "api.pem")


@pytest.mark.parametrize(
    ("ca_file", "certificate", "message"),
    [
        ("", {}, "is not trusted: self.signed certificate. .* set OS_CACERT"),
        ("api.pem", {"days_left": -1}, "is not trusted: certificate has expired"),
        ("api.pem", {"address": "192.0.2.1"}, "is not trusted: IP address mismatch"),
        ("nowhere.pem", {}, "nowhere.pem cannot be used: No such file"),
        (".midonetrc", {}, "holds no PEM certificate"),
    ],
)
def test_a_certificate_error_is_not_an_outage(tmp_path, monkeypatch, ca_file, certificate, message):
    """After an outage the inventory falls back to the saved hosts, which would hide the mistake."""
    monkeypatch.setenv("OS_CACERT", ca_file)
    with recorded_api.api(RELEASE, tmp_path, self_signed("api.pem", **certificate)) as server:
        with pytest.raises(ApiError, match=message) as raised:
            log_in()
        assert not server.requests
    assert not isinstance(raised.value, ApiUnavailable)


def test_a_server_without_tls_is_not_an_outage(tmp_path):
    with serving(b"HTTP/1.1 400 Bad Request\r\n\r\n") as server, pytest.raises(ApiError, match="TLS with MidoNet's API") as raised:
        log_in(f"https://127.0.0.1:{server.server_address[1]}")
    assert not isinstance(raised.value, ApiUnavailable)


def test_a_load_balancer_without_a_server_and_a_closed_port_are_outages():
    with serving(b"") as server, pytest.raises(ApiUnavailable, match="EOF"):
        log_in(url := f"https://127.0.0.1:{server.server_address[1]}")
    with pytest.raises(ApiUnavailable, match="refused"):
        log_in(url)


def serving(reply: bytes) -> socketserver.TCPServer:
    """Return a server that sends this reply to one TLS handshake, and then closes the connection."""

    def handle(connection, *_details):
        connection.recv(65536)
        connection.sendall(reply)

    server = socketserver.TCPServer(("127.0.0.1", 0), handle)
    threading.Thread(target=server.handle_request, daemon=True).start()
    return server


@pytest.mark.parametrize("path", ["", "/v3"])
def test_keystones_bad_certificate_is_a_refusal_and_its_absence_an_outage(tmp_path, path):
    with recorded_api.api(RELEASE, tmp_path, self_signed("keystone.pem")) as server:
        write_clouds(ours={"auth": {"auth_url": f"https://127.0.0.1:{server.server_port}{path}", "username": "a", "password": "b"}})
        with pytest.raises(Refused, match="TLS with Keystone failed"):
            log_in_to_keystone("ours", 240)
    with pytest.raises(ApiUnavailable, match="does not respond"):
        log_in_to_keystone("ours", 240)


@pytest.mark.parametrize("is_fatal", ["true", "false"])
def test_a_run_ends_instead_of_using_the_saved_hosts_or_half_an_inventory(tmp_path, is_fatal):
    """The API's certificate is not trusted. The playbook must exit with 4, write no record and remove the link to the latest one."""
    Path("records/earlier").mkdir(parents=True)
    Path("records/latest").symlink_to("earlier")
    environment = {
        "HOME": str(tmp_path),
        "PATH": os.environ["PATH"],
        "LC_ALL": "C.UTF-8",
        "ANSIBLE_COLLECTIONS_PATH": str(ROOT / ".build"),
        "ANSIBLE_INVENTORY_ANY_UNPARSED_IS_FAILED": is_fatal,
    }
    inventories = ["-i", ROOT / "inventories/cloud.midonet.yml", "-i", ROOT / "tests/inventories/demo"]
    command = [Path(sys.executable).with_name("ansible-playbook"), "midonet.diagnostics.smoke", *inventories]
    with recorded_api.api(RELEASE, tmp_path, self_signed("api.pem")) as server:
        host_cache.save(f"https://127.0.0.1:{server.server_port}/midonet-api", [])
        ended = subprocess.run(command, env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    output = ended.stdout + ended.stderr
    assert ended.returncode == 4 and "is not trusted" in output and "last seen" not in output, output
    assert [path.name for path in Path("records").iterdir()] == ["earlier"]


@pytest.mark.parametrize(
    ("password", "message"),
    [(b"0123", "reads the password as a number"), (b"yes", "put it in quotes"), (b"@x", "clouds.yaml:4: invalid"), (b"\xe9", "as UTF-8")],
)
def test_a_password_that_yaml_misreads_in_clouds_yaml_is_refused(password, message):
    Path("clouds.yaml").write_bytes(b"clouds:\n  ours:\n    auth:\n      password: " + password)
    with pytest.raises(Refused, match=message):
        log_in_to_keystone("ours", 5)
