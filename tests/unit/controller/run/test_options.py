# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test the table of options: how values are parsed and how mistakes are reported."""

from __future__ import annotations

import pytest
from ansible import constants
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.actions.settings import _inventory_sources
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.service import Service
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run import options
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.run.errors import UserError


class UnsafeText(str):
    """A string that keeps its type through str() and strip(), like Ansible's unsafe text."""

    def __str__(self):
        return self

    def strip(self):
        return self


def plain(value):
    """Stand in for Ansible's templating."""
    return value


def test_options_that_are_not_set_have_their_defaults():
    defaults = options.read(options.Options, {}, plain)
    assert (defaults.compute_group, defaults.host_deadline, defaults.fail_on) == ("compute", 30.0, "fail")
    assert not hasattr(defaults, "replay"), "that is an option of each host, and not of the run"


@pytest.mark.parametrize(
    ("name", "value", "parsed"),
    [
        ("midonet_host_deadline", "12.5", 12.5),
        ("midonet_host_deadline", 60, 60.0),
        ("midonet_fail_on", "none", "never"),
        ("midonet_fail_on", "WARN", "warn"),
        ("midonet_layers", "underlay, bgp", ["underlay", "bgp"]),
        ("midonet_layers", ["vm"], ["vm"]),
        ("midonet_maintenance", "gw1 gw2", ["gw1", "gw2"]),
        ("midonet_maintenance", ["gw1, gw2"], ["gw1", "gw2"]),
        ("midonet_check_paths", "my checks.yml", ["my checks.yml"]),
        ("midonet_check_paths", "a.yml,b", ["a.yml", "b"]),
        ("midonet_color", True, "always"),
        ("midonet_waivers", None, ""),
        ("midonet_log_bytes", "20000", 20000),
        ("midonet_log_age_s", 600, 600),
        ("midonet_log_age_s", "", None),
        ("midonet_minutes", ".5", 0.5),
        ("midonet_probe", "Yes", True),
        ("midonet_probe", False, False),
        ("midonet_slice", "2/7", (2, 7)),
        ("midonet_handover", "bastion:/srv/midonet/", "bastion:/srv/midonet"),
        ("midonet_external_target", "203.0.113.9:443", "203.0.113.9:443"),
        ("midonet_service", "TCP/22", Service(6, 22)),
        ("midonet_vm", 7, "7"),
        ("midonet_vm", UnsafeText("web1"), "web1"),
        ("midonet_layers", [UnsafeText("vm")], ["vm"]),
    ],
)
def test_a_value_is_parsed_to_the_type_of_its_option(name, value, parsed):
    assert getattr(options.read(options.Options, {name: value}, plain), name.removeprefix("midonet_")) == parsed


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("midonet_host_deadline", "0"),
        ("midonet_host_deadline", "nan"),
        ("midonet_host_deadline", True),
        ("midonet_host_deadline", [30]),
        ("midonet_fail_on", "always"),
        ("midonet_layers", "report"),  # a role, but no layer
        ("midonet_compute_group", "nova:!broken"),  # a pattern, not a group's name
        ("midonet_record_dir", "a\nb"),
        ("midonet_log_bytes", "10"),  # too few
        ("midonet_log_age_s", "1h"),
        ("midonet_log_age_s", True),
        ("midonet_log_age_s", "1.5"),
        ("midonet_wait", "inf"),
        ("midonet_probe", "maybe"),
        ("midonet_slice", "8/7"),  # slice 8 of 7
        ("midonet_slice", ""),
        ("midonet_handover", "bastion:/srv/*"),
        ("midonet_external_address", "203.0.113"),
        ("midonet_external_target", ":443"),
    ],
)
def test_a_wrong_value_is_refused_with_the_name_of_its_option(name, value):
    with pytest.raises(UserError, match=name):
        options.read(options.Options, {name: value}, plain)


@pytest.mark.parametrize("name", options.OPTIONS)
def test_every_option_says_what_it_expects(name):
    with pytest.raises(UserError, match=rf"^{name}=.+ is not \w+ \w+"):
        options.read_one(name, {name: {"a": 1}}, plain)


def test_an_option_whose_template_fails_is_refused():
    def template(value):
        raise KeyError(value)

    with pytest.raises(UserError, match="midonet_waivers cannot be evaluated"):
        options.read(options.Options, {"midonet_waivers": "{{ nothing }}"}, template)


def test_options_thresholds_and_unrelated_variables_are_accepted():
    options.refuse_unknown(["midonet_fail_on", "overlay_limit", "mine", "api_key"], ["overlay_limit"])


@pytest.mark.parametrize(("misspelt", "suggestion"), [("midonet_failon", "midonet_fail_on"), ("overlay_limt", "overlay_limit")])
def test_a_misspelt_option_or_threshold_is_refused_with_a_suggestion(misspelt, suggestion):
    thresholds = ["overlay_limit"]
    with pytest.raises(UserError, match=rf'did you mean "{suggestion}"\?'):
        options.refuse_unknown([misspelt], thresholds)


def test_records_go_to_the_working_directory_or_if_that_is_read_only_to_the_users_state_directory(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    assert options.record_dir("") == tmp_path / "records"
    assert options.record_dir("x") == tmp_path / "x"
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / "state"))
    monkeypatch.setattr("os.access", lambda path, mode: False)
    assert options.record_dir("") == tmp_path / "state" / "midonet" / "records"


def test_the_key_of_pseudonyms_is_never_shown():
    with pytest.raises(UserError) as raised:
        options.read(options.Options, {"midonet_pseudonym_key": ["tweety"]}, plain)
    assert "tweety" not in str(raised.value) and "midonet_pseudonym_key" in str(raised.value)


def test_the_default_inventory_is_not_repeated_in_commands():
    assert _inventory_sources(tuple(constants.DEFAULT_HOST_LIST)) == []
    assert _inventory_sources(("c1,",)) == ["c1,"]
