# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The notation of services."""

from __future__ import annotations

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import Service, parse_service


def test_every_protocol_is_printed_in_a_form_that_is_read_again():
    for protocol in range(256):
        for service in (Service(protocol), Service(protocol, fragment="later")):
            assert parse_service(str(service)) == service


def test_only_a_protocol_that_neutron_names_goes_by_its_bare_number():
    assert [str(Service(protocol)) for protocol in (47, 22)] == ["47", "ip/22"]
    assert parse_service("ip/47") == parse_service("47") == Service(47)
