# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""After a fault, the example rolls back every host, and then fails those at fault."""

import os
import re

DIRECTORY = os.environ["MOLECULE_EPHEMERAL_DIRECTORY"]


def test_every_host_is_rolled_back_including_the_one_at_fault(host):
    output = host.file(f"{DIRECTORY}/output.txt").content_string
    rolled_back = set(re.findall(r'"rolling back (\w+)"', output))
    assert rolled_back == set(re.findall(r'"deploying (\w+)"', output))
    assert "compute2" in rolled_back


def test_it_ends_with_2_and_the_recap_names_the_hosts_at_fault(host):
    assert host.file(f"{DIRECTORY}/exit_code.txt").content_string.strip() == "2"
    assert re.findall(r"(?m)^(\w+) .*failed=1", host.file(f"{DIRECTORY}/output.txt").content_string) == ["compute2", "zk2"]
