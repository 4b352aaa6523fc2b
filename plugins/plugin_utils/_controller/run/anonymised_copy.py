# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Make the anonymised copy of a record that midonet_anonymise asks for."""

from __future__ import annotations

import contextlib
import fnmatch
import json
import shutil
from pathlib import Path

from msgspec import structs

from ..record import merge as merging
from ..record.anonymous import Aliases
from ..record.files import Directory
from ..record.leaks import find_leak
from ..record.manifest import Criteria
from ..record.record import Record
from ..texts import plain
from .errors import UserError, one_line
from .record_dir import reserve_subdirectory, short_path
from .state import RunState


def anonymise(run: RunState, record: Record, criteria: Criteria, directory: Path) -> Record:
    """Create an anonymised copy of the record in `directory`, store the anonymised analysis settings in it, and return it.

    The mapping between real names and aliases is saved next to the copy.

    Raises:
        UserError: A real name, address or UUID is left in the copy. Neither the copy nor the mapping is kept.
    """
    target = reserve_subdirectory(directory, f"{record.path.name}-anonymised")
    copy, aliases = merging.anonymised(record, target)
    # Host name patterns would not match the aliases, so expand them to host names first.
    waivers = []
    for waiver in criteria.waivers or record.original_run.waivers:
        hosts = fnmatch.filter(record.hosts(), waiver["host"]) if "host" in waiver else ["*"]
        waivers += [{**waiver, "host": host} for host in hosts]
    maintenance = [host for pattern in criteria.maintenance for host in fnmatch.filter(record.hosts(), pattern)]
    if criteria.expectations or record.original_run.expectations:
        run.note("the copy has no expectations, because they would reveal names")
    criteria = structs.replace(criteria, waivers=waivers, maintenance=maintenance, expectations=[])
    copy.update_manifest({"judged_by": merging.rewrite_json(criteria, aliases.rewrite)})
    _refuse_leaks(target, aliases)

    aliases_file = f"{target.name}.aliases.json"
    with contextlib.suppress(OSError):
        Directory(directory).write(aliases_file, data=json.dumps(aliases.originals_by_alias, indent=1, sort_keys=True).encode())
    run.note(f"{short_path(target)} contains none of your names or addresses", "record")
    run.note(f"{short_path(directory / aliases_file)} maps the aliases back: keep it private")
    return copy


def _refuse_leaks(copy: Path, aliases: Aliases) -> None:
    """Search a finished copy for the values that have aliases. Unless it is free of them, delete it and raise UserError."""
    is_clean = False
    try:
        if leak := find_leak(copy, aliases.hidden_values(), aliases.written_values()):
            raise UserError(
                f"the anonymised copy was deleted, because {plain.plain(leak.file)} still contained {leak.kind} of your cloud. "
                "Please report this bug"
            )
        is_clean = True
    except OSError as error:
        raise UserError(
            f"the anonymised copy was deleted, because it could not be searched for your names and addresses: {one_line(error)}"
        ) from error
    finally:
        if not is_clean:  # also after Ctrl-C, because the copy's name says that it is safe to share
            shutil.rmtree(copy, ignore_errors=True)
