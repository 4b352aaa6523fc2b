# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The interfaces that the cloud's packets pass inside each host (docs/internals/verdict.md#hops). Start at interfaces.py."""
