# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Parsers for texts that several subsystems read, or that most hosts have in common. Their results are shared: never change them."""

from __future__ import annotations

from ..agent import midolman_conf, mn_conf
from ..parsing.memo import memoised
from . import connect, logback_xml, logs, packages, ps

parse_connect = memoised(connect.parse)
parse_logback_xml = memoised(logback_xml.parse)
parse_logs = memoised(logs.parse)
parse_midolman_conf = memoised(midolman_conf.parse)
parse_mn_conf = memoised(mn_conf.parse)
parse_packages = memoised(packages.parse)
parse_ps = memoised(ps.parse)
