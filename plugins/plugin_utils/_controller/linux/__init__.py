# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a Linux host does to a packet: netfilter, routing and traffic control (tc).

These models take the parsed output of one host, and know nothing of the fleet. tests/kernel compares them with a real kernel.
"""
