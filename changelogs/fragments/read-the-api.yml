---
bugfixes:
  - Topology lists are no longer empty on MidoNet 5.x. They are read from the REST API, with midonet-cli as a fallback.
  - midonet-cli listings no longer lose their first row or non-ASCII names.
  - Announced networks and the DHCP MTU are also checked on MidoNet 5.x.
  - API failures are reported with their reason, such as a hang, a database problem, a failed start, unreachable Keystone or a wrong password.
  - An API that cannot read ZooKeeper is reported as a symptom of the ZooKeeper fault.
  - A rejected password is reported as certain even if clocks could not be compared.
  - An expired token, a rejected service account and a missing admin role are no longer mistaken for a wrong password in ``.midonetrc``.
  - Login timeouts are also detected on hosts without ``curl``. An API that hangs or rejects its own token gets no further requests.
  - If an API server shut itself down, the report quotes the reason instead of its shutdown messages.
  - Long lists are read in seconds on hosts that have ``bash`` but neither ``curl`` nor ``nc``.
  - An API that requires no login is also detected on 5.x.
  - Agent restarts after a signal are counted, and failed starts due to a missing kernel module or ZooKeeper are recognised.
  - The TCP flag NS is ignored when mm-dpctl prints it only because CWR is set.
  - >-
    ``agent.bindings.agree`` reports bindings that differ between port and host (up to 2015.06), and skips hosts whose list was not read in time.
  - Up to four API lists are fetched in parallel, most important first, so that a slow Keystone no longer causes a timeout after the first.
  - A web application that failed to start is no longer also reported as a lost ZooKeeper connection.
  - If a login fails for an unknown reason, the fix points to the API log instead of the password.
