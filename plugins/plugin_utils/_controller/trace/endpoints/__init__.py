# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""From the name that a person gives a VM to its port, host and tap. resolve does that, with vm_macs and further_addresses."""
