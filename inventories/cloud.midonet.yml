---
# The hosts of your cloud, from MidoNet's API. The URL and login come from ~/.midonetrc or the environment; see docs/start/hosts.md#the-inventory.
plugin: midonet.diagnostics.midonet
