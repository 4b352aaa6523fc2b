---
bugfixes:
  - Through sudo, the collector killed the timers that undo the opt-in tools, so debug logging, tracers and probes stayed on.
  - The opt-in tools end without their timers, a stale lock no longer blocks the next run, and the screen only mentions a timer that it saw running.
  - A command that times out or loses its connection is ended together with its children, such as the JVM of ``mm-dpctl``.
  - A collector without slow commands kept running on the host for ever if its connection was lost.
minor_changes:
  - The new check ``agent.tools.left`` names what the opt-in tools of an earlier run left on a host, and the command that undoes it.
