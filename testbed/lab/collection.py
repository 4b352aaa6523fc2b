"""The parts of the collection that the lab uses: its commands, the collector and the check IDs."""

from __future__ import annotations

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.command import Command, Params
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.script import compile_script
from ansible_collections.midonet.diagnostics.plugins.module_utils._host.collector.stream import decode
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.record.commands import load_commands
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.schema import OneOrMore, Strict, convert, did_you_mean

from lab.names import HERE

ROOT = HERE.parent.parent

__all__ = ["ROOT", "Command", "OneOrMore", "Params", "Strict", "compile_script", "convert", "decode", "did_you_mean", "load_commands"]
