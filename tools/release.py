#!/usr/bin/env python3
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build the release: a tarball, its dependencies as CycloneDX, and checksums. The same files give the same bytes, wherever and whenever.

python tools/release.py SOURCE DIRECTORY     SOURCE: a clean checkout, as tools/export.sh makes it
"""

from __future__ import annotations

import gzip
import hashlib
import io
import json
import re
import subprocess
import sys
import tarfile
import tempfile
from pathlib import Path
from typing import Any

# Every file in the tarball is dated 1 January 1980, the earliest date that all archivers support.
_MTIME = 315532800


def main(source: Path, target: Path) -> None:
    """Build the tarball, its bill of materials and SHA256SUMS in `target`."""
    with tempfile.TemporaryDirectory() as directory:
        galaxy = [str(Path(sys.executable).parent / "ansible-galaxy"), "collection", "build", str(source), "--output-path", directory]
        subprocess.run(galaxy, check=True, stdout=subprocess.DEVNULL)
        (built,) = Path(directory).iterdir()
        with tarfile.open(built) as archive:
            found = {member.name: (member, archive.extractfile(member)) for member in archive}
            files = {name: (member, stream.read() if stream else None) for name, (member, stream) in found.items()}
    # ansible-galaxy lists files in the order of the disk.
    listing = json.loads(files["FILES.json"][1] or b"")
    listing["files"].sort(key=lambda file: file["name"])
    manifest = json.loads(files["MANIFEST.json"][1] or b"")
    files["FILES.json"] = files["FILES.json"][0], _json(listing)
    manifest["file_manifest_file"]["chksum_sha256"] = hashlib.sha256(_json(listing)).hexdigest()
    files["MANIFEST.json"] = files["MANIFEST.json"][0], _json(manifest)
    target.mkdir(parents=True, exist_ok=True)
    tarball, bill = target / built.name, target / built.name.replace(".tar.gz", ".cdx.json")
    tarball.write_bytes(_pack_reproducibly(files))
    locked = "".join((source / "requirements" / name).read_text("utf-8") for name in ("base.txt", "run.txt"))
    bill.write_bytes(_json(_bill_of_materials(manifest["collection_info"], locked)))
    sums = "".join(f"{hashlib.sha256(path.read_bytes()).hexdigest()}  {path.name}\n" for path in (tarball, bill))
    (target / "SHA256SUMS").write_text(sums, "utf-8")


def _pack_reproducibly(files: dict[str, tuple[tarfile.TarInfo, bytes | None]]) -> bytes:
    packed = io.BytesIO()
    with gzip.GzipFile("", "wb", 9, packed, mtime=0) as stream, tarfile.open(None, "w", stream, format=tarfile.PAX_FORMAT) as archive:
        for name, (old, content) in sorted(files.items()):
            member = tarfile.TarInfo(name)
            member.type, member.mode, member.mtime, member.size = old.type, old.mode, _MTIME, len(content or b"")
            archive.addfile(member, io.BytesIO(content or b""))
    return packed.getvalue()


def _bill_of_materials(collection: dict[str, Any], requirements: str) -> dict[str, Any]:
    """Build the CycloneDX document. A package whose pin depends on the Python version is listed once for each pin."""
    pinned = {f"pkg:pypi/{name}@{version}": (name, version) for name, version in re.findall(r"(?m)^([\w.-]+)==([\w.]+)", requirements)}
    name = f"{collection['namespace']}.{collection['name']}"
    licenses = [{"license": {"id": "GPL-3.0-or-later"}}]
    return {
        "bomFormat": "CycloneDX",
        "specVersion": "1.5",
        "version": 1,
        "metadata": {
            "component": {"type": "library", "bom-ref": name, "name": name, "version": collection["version"], "licenses": licenses}
        },
        "components": [
            {"type": "library", "bom-ref": url, "name": package, "version": version, "purl": url}
            for url, (package, version) in sorted(pinned.items())
        ],
        "dependencies": [{"ref": name, "dependsOn": sorted(pinned)}],
    }


def _json(data: object) -> bytes:
    return (json.dumps(data, indent=1, sort_keys=True) + "\n").encode()


if __name__ == "__main__":
    main(Path(sys.argv[1]), Path(sys.argv[2]))
