---
# The hosts of your cloud, from MidoNet's API. The URL and login come from ~/.midonetrc or the environment; see docs/start/inventory.md.
plugin: midonet.diagnostics.midonet
