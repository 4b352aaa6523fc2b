---
minor_changes:
  - A VM is named ``acme/web1`` everywhere. Its address is added only if the name fits several ports, and quotes only if it could be misread.
  - A cause names up to three affected VMs, or else their projects. The numbers of networks and floating IPs remain in ``diagnosis.json``.
  - No sentence has nested brackets.
  - A waiver for ``compare`` that names a VM as ``"acme/web1" (10.0.1.11)`` must now say ``acme/web1``.
