---
security_fixes:
  - Printed repairs give curl the administrator's token on standard input, so that ``ps`` no longer shows it.
  - >-
    Configuration values are masked, on the host and on the controller, if they have a line of their own, span several lines or share one
    with other settings. Records made earlier may contain such values, for example from ``web.xml``.
bugfixes:
  - A router, network or port that Neutron has disabled is enabled through Neutron. Fixes that keep traffic flowing come before those that cut it.
  - A security group rule that MidoNet's own translation has changed is no longer sent again, which had no effect.
  - A role with ``<role>_fail_on`` fails a server or gateway if other members of its group were not asked and nobody vouches for them.
