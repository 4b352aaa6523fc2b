# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Turn a Localization into the result of a trace: its outcome, its explanation and the hosts to inspect.

Modules:
    conclusion: Start here. conclude() builds the result from the measurements alone.
    loss: Describes a loss, and finds the hosts responsible.
    comparison: Compares the measured result with the virtual topology.
    causes: Finds the root causes in the diagnosis that explain the result.
    firewall: Adds the host firewall rule that blocks the tunnel.
    result: TraceResult, whose messages stay Phrases until render_result() puts them into English.
"""
