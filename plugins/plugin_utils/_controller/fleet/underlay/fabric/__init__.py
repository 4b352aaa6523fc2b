# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find the switch or link of a routed underlay that loses packets (docs/internals/verdict.md#path-probes). Start at path_probes.py."""
