# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The login settings do not show their secrets."""

from __future__ import annotations

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.inventory.client import Credentials
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.inventory.login import Settings


def test_printed_settings_have_no_password_or_token() -> None:
    printed = repr(Settings("secret-token", Credentials("admin", "secret-password"), cloud="", timeout_s=5))
    assert "admin" in printed
    assert "secret" not in printed
