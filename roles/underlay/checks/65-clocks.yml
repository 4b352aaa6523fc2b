---
# Time sources, clocks and time zones.
checks:
  - id: underlay.time.sources
    asserts: A time source responds, and the selected one responds regularly.
    guide: [G11]
    subjects: facts.clock
    subject: {kind: host}
    skip_when: daemon_stopped or (known(daemon) and not known(sources)) or facts.host.name in fleet.time_servers
    skip_reason: no time daemon is running or lists its sources, or this host is the time server for the others
    warns_when: >-
      (count(one.answered > 0 and (not known(one.stratum) or one.stratum < 16) for one in sources) < 1
      or any(one.state == 'selected' and one.answered < 4 for one in sources))
      and (not known(facts.host.uptime_s) or facts.host.uptime_s > limit('underlay_time_settle_s'))
    message:
      - when: len(sources) == 0
        text: "{daemon} has no time source but the host's own clock"
      - when: &source_responds any(one.state == 'selected' and one.answered > 0 for one in sources)
        text: "the time source {source} responded to fewer than 4 of the last 8 requests"
      - "none of {daemon}'s time sources is responding"
    remedy:
      - when: len(sources) == 0
        text: Configure {daemon} on {host} with the time servers that the other hosts use.
      - when: *source_responds
        text: Check whether {source} responds to other hosts more reliably, or give {host} a closer source.
      - Check that {host} can reach the time servers of {daemon} on UDP port 123, and that they are synchronised themselves.
    unknown_reason: no time daemon reported its sources
    report:
      label: time sources unreachable
      proof:
        run: chronyc -n sources || ntp-ctl status || ntpq -pn
        look_for: no source that responds
        output: underlay.time_daemon
        line: ^\^\?|\.INIT\.|Missing polls
    causes:
      needs_network: true
    explains:
      - checks: [underlay.time.synced]
        join: same
        because: The clock cannot synchronise without a source.

  - id: underlay.time.synced
    asserts: A time source is selected.
    guide: [G11]
    subjects: facts.clock
    subject: {kind: host}
    skip_when: facts.host.name in fleet.time_servers
    skip_reason: this host is the time server for the others
    # This is only a risk. underlay.time.fleet fails once the clock is wrong.
    warns_when: not synced or daemon_stopped
    message:
      - when: daemon_stopped
        text: no time daemon is running, so the clock drifts unless something else sets it
      - when: len(disagreeing) > 0
        text: "{daemon} cannot synchronise the clock: its sources ({disagreeing}) are {disagree_s} s apart"
      - when: len(disagreeing) > 0
        text: "{daemon} cannot synchronise the clock: its sources ({disagreeing}) disagree"
      - when: any(one.state == 'selected' and (startswith(one.name, '127.127.1.') or startswith(one.name, 'LOCAL')) for one in sources)
        text: "the clock is not synchronised: {daemon} follows the host's own clock"
      - the clock is not synchronised ({daemon})
      - the clock is not synchronised
    remedy:
      - when: daemon_stopped
        text: Start chronyd or ntpd on {host}, and enable it at boot.
      - when: len(disagreeing) > 0
        text: >-
          Compare the time sources of {host} with a clock you trust, then fix or remove the wrong one. With two sources there is no majority: use at
          least three.
      - when: any(one.answered > 0 for one in sources)
        text: The time servers of {host} respond. Check that they are synchronised themselves, and read the log of {daemon} for why it selects none.
      - Check the time servers configured on {host}, and that it can reach them on UDP port 123.
    unknown_reason: no time daemon reported whether the clock is synchronised
    report:
      label: clocks not synchronised
      caption: clock not synchronised
      proof:
        run: chronyc -n tracking || ntp-ctl status || ntpq -pn
        look_for: no selected source
        output: underlay.time_daemon
        line: 'Not synchronised|synchronized: no|Stratum:\s+16|^\^?x'
    explains:
      - checks: [underlay.time.offset, underlay.time.fleet]
        join: same
        from_warning: true
        because: An unsynchronised clock drifts.

  - id: underlay.time.offset
    asserts: The clock is close to its time source.
    guide: [G11]
    subjects: facts.clock
    subject: {kind: host}
    skip_when: not synced
    skip_reason: the clock is not synchronised
    fails_when: abs(offset_s) > limit('underlay_time_offset_fail_s')
    warns_when: abs(offset_s) > limit('underlay_time_offset_warn_s')
    message: "the clock is {offset_s:.3f} s off its source {source}"
    remedy:
      - when: startswith(daemon, 'chrony')
        text: Run `chronyc makestep` on {host}. A large step can interrupt ZooKeeper sessions, so do one host at a time.
      - Restart the time daemon on {host}, which steps the clock. A large step can interrupt ZooKeeper sessions, so do one host at a time.
    unknown_reason: no time daemon reported the offset
    report:
      label: clock offsets
      caption: clock offset
      proof:
        run: chronyc -n tracking || ntp-ctl status || ntpq -pn
        look_for: the offset
        output: underlay.time_daemon
        line: ^System time|^\*|\sOffset
    explains:
      - checks: [underlay.time.fleet]
        join: same
        because: A clock that is off its source also differs from the rest of the fleet.

  - id: underlay.time.fleet
    asserts: The clock agrees with the rest of the fleet.
    guide: [G11]
    subjects: fleet.clocks
    subject: {kind: host}
    fails_when: apart_s > limit('underlay_time_fleet_fail_s')
    warns_when: apart_s > limit('underlay_time_fleet_warn_s')
    message:
      - when: ahead
        text: the clock is {apart_s:.2f} s ahead of the fleet's median (±{clock.skew_error_s:.2f} s)
      - the clock is {apart_s:.2f} s behind the fleet's median (±{clock.skew_error_s:.2f} s)
    remedy: >-
      Compare the time sources of {host} with those of the other hosts, then step its clock. A large step can expire ZooKeeper sessions, so do one
      host at a time.
    unknown_reason: there is no other clock to compare with
    report:
      label: clock skew
      compares_hosts: true
      proof:
        run: date -u
        look_for: another time than on the other hosts
        output: underlay.time_daemon
      picture: clocks
    explains:
      - checks: [cassandra.ring]
        join: same
        because: Nodes whose clocks disagree discard each other's updates as stale.
      - checks: [api.auth]
        join: same
        because: A server whose clock is off treats valid tokens as expired.
        when: [{effect: login.blamed, in: [token, other]}]
      - checks: [meta.evidence.age]
        join: same
        because: A clock that was stepped during the run distorts the host's timestamps.

  - id: underlay.time.timezone
    asserts: The time zone matches the rest of the fleet.
    guide: [G12]
    subjects: fleet.clocks
    subject: {kind: host}
    # By offset, not by name: JST, +09 and Asia/Tokyo are one zone.
    warns_when: utc_offset_s != common_utc_offset_s
    unknown_reason: the time zone was not reported
    message: the time zone is {timezone} (UTC{utc_offset_s / 3600:+g}), but most hosts use UTC{common_utc_offset_s / 3600:+g}
    remedy: Set {host} to the same time zone as the others (timedatectl set-timezone), so that log timestamps can be compared.
    report:
      label: time zone mismatches
      proof: {module: midonet_facts -a gather_subset=clock, output: underlay.clock, run: date, line: '{timezone}'}
    causes:
      settings: [utc_offset_s]
