# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Everything that relies on more than Ansible's documented interface for plugins.

docs/internals/architecture.md#design-decisions lists each use with the test that fails when Ansible changes it.
"""
