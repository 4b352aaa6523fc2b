# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Basic networking types and helpers, shared by the other packages.

Start with `ip`, which parses and compares addresses, networks and host names. `packet` has the headers that MidoNet inspects, `service` a
kind of traffic such as tcp/22, and `endpoint` one end of a connection.
"""
