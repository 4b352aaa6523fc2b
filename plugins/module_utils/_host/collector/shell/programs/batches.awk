# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# Join every eight lines into one.

{ printf "%s%s", $0, NR % 8 ? " " : "\n" }

END { print "" }
