ancestor: null
releases:
  1.0.0:
    changes:
      breaking_changes:
      - These steps apply to a build from before this release.
        It has the same version number, but no playbook ``incidents``.
      - The controller needs Python 3.15 and ansible-core 2.22. Create its virtual
        environment again, and update the images of pipelines and execution environments.
      - Replace ``midonet.rules.yml`` in Prometheus and merge ``midonet.alertmanager.yml``
        into Alertmanager, because the former rules raise no alert for a fault. The
        alert ``MidoNetFault`` is replaced by ``MidoNetIncident``, or ``MidoNetFaultWithoutCause``
        if there is no cause. Rename it in routes and silences. An incident has no
        label ``host``, and is only a warning unless it breaks a function or an expectation.
      - The metric ``midonet_diagnosis_cause_affected_vms`` is gone. Alert on ``midonet_diagnosis_incident_start_timestamp_seconds``,
        and read the VMs from ``midonet_diagnosis_incident_affected_vms``.
      - Copy ``midonet-diagnostics.service`` again and run ``systemctl daemon-reload``,
        so that the timer shares no SSH connections with runs by hand.
      - Earlier causes are kept in ``incidents-*.json`` in the directory of records,
        and no longer read from the previous record. Keep that file between runs. A
        fault that is present during the upgrade opens an incident, and notifies again.
      - Rename the threshold ``underlay_link_error_least`` to ``underlay_loss_least``,
        also in your own checks. It also applies to drops too.
      - 'In your own checks, replace ``host: FIELD`` under ``proof`` with ``hosts:
        [FIELD]``.'
      - The fact ``facts.path_probes``, also in ``midonet_facts``, is a list with an
        entry for each tunnel zone, and has no ``protocol``. Loop over it. ``fleet.path_probe_plan``
        is a list too, whose entries have the ``host``.
      - A host without Python or root sends no path probes, in place of TCP connections.
        In your own checks, replace ``tcp_hosts`` of ``fleet.probe_coverage`` with ``unable_hosts``,
        and remove ``by_tcp`` of ``fleet.probed_pairs``, and ``reason`` of ``fleet.probe_coverage``
        and ``fleet.fabric_parts``.
      - In your own checks, replace ``errors`` of ``fleet.used_links`` with ``loss.errors``
        of ``fleet.hops``.
      - The ``ports`` that ``topology_info`` and ``Analysis.topology`` return have no
        ``redirects``. Read ``insertions``, ``served_insertions`` and ``vni``.
      - The file ``diagnosis.json`` has format 5. Read a finding's ``state`` in place
        of ``confirmation`` and ``thin_sample`` in its ``values`` (format 4). The ``findings``
        of ``earlier_causes`` have only their check and subject, their ``outcome`` may
        also be ``passed_once``, ``suppressed`` or ``gone``, and ``is_new`` and ``since``
        follow incidents. Add ``not_tested`` to ``fine`` in ``vms`` for the former number.
      - In Python, read a ``Finding``'s ``state`` in place of ``is_doubt``, ``is_inconclusive``,
        ``is_provisional``, ``is_thin``, ``is_unsettled`` and ``lacks_evidence``.
      - With ``midonet_keep_records``, the evidence of older records is compressed.
        Let scripts read ``hosts/*/*.evidence*`` with ``zcat -f`` or ``zgrep``.
      - Exit code 4 is given for a record that the playbook would ignore, such as
        ``midonet_record`` in ``troubleshoot``, for a misspelt tag of a layer, and for
        a guard that has only another role's ``*_fail_on``. Remove or correct these.
      - A run can end with 2 for a VM that should run and does not, for a command
        that always times out, for ``nsdb.events.expired`` and ``underlay.neigh.static``,
        and for new checks of filters, queues, MTUs, VTEPs and router peering. Run it
        by hand first, and then fix or waive what it finds, or raise ``midonet_host_deadline``.
      known_issues:
      - The collection was tested on small real clouds, a lab and generated fleets,
        but never on a production cloud.
      major_changes:
      - A disagreement between hosts, NSDB and Neutron counts only if a confirmation
        round shows it again. VMs that boot, stop or migrate are no fault until they
        are stuck.
      - A loss of a few packets is sampled again, and is a fault only if it goes on.
      - A simulation of the virtual topology says who can reach whom, and where MidoNet
        differs from Neutron's intent.
      - Each run saves a redacted record. ``analyse`` and ``compare`` work on records,
        without access to the hosts.
      - The playbook ``connectivity`` sends real packets through the tunnels, over
        a test network that it removes again.
      - The playbook ``repair`` corrects a fault of the virtual topology on request.
        It acts only if it finds the fault again, and supports ``--check --diff``.
      - The playbook ``trace`` finds where packets between two VMs, or a VM and the
        outside, are lost. ``locate`` tells whether a VM works, and who has to act.
        Both take a project's and a VM's name. On MidoNet 5.x they read only the part
        of the topology that the question needs.
      - The playbooks ``troubleshoot`` and ``smoke`` check a cloud of MidoNet 2015.06
        or 5.x without changing it, and name each root cause with whom it affects,
        a proof and a fix.
      - The ports of VMs that Nova shows as deleted, stopped or failed long ago are
        one warning, and affect no VM.
      - The virtual topology is read from ZooKeeper, with paced requests and progress
        on the screen. The API stands in if no host can read it. A malformed object
        is a finding about that object.
      minor_changes:
      - A VM that should run and does not is a cause, as after its host has crashed.
        What its owner has stopped is none.
      - A command that times out every time makes the run incomplete if it could show
        an outage. ``midonet_host_deadline`` scales its timeout.
      - A run refuses a record that it would ignore, a near miss of a layer's tag,
        and a guard that was given only another role's ``*_fail_on``. If ``locate``
        finds no fault, it says what it has not tested.
      - A run that is interrupted, hangs or runs out of disk space says so, prints
        the command that analyses its record, and fails its JUnit report.
      - A run that is limited to some hosts, layers, checks or commands is at best
        ``partial``, and never ``healthy``.
      - A sample of each agent's flows is replayed against the topology. An agent
        with a stale view is a cause, with the change that it missed.
      - Clouds with several gateways, load balancers, VPNs, trunks and services in
        containers are checked, and so are clouds without Neutron.
      - Each cause says whether it is new, or since when it has been seen. Causes
        that affect most VMs come first.
      - Each diagnosis is also written as Prometheus metrics. A systemd timer and
        alert rules notify you once of each incident, with its title and fix. The
        alert is critical if a function is broken, and stays until there is evidence
        of the fix.
      - Each host is reached with its own connection and become variables, even if
        they are templates and its job is delegated.
      - Each layer is a role, which can guard a playbook of your own. A guard fails
        for a host that it could not check.
      - Every option that takes a record also takes a tar archive, and the link ``records/latest``
        points to the latest one.
      - Fixes have the record's values filled in. Firewall fixes admit exactly the
        hosts that need it, with firewalld or ufw where those own the rules.
      - Hardware VTEPs, router peering and Neutron's BGP speaker are checked. Service
        insertion and FIP64 are reported as not tested.
      - Hosts in ``midonet_maintenance``, or disabled in Nova, are no fault while
        no VM depends on them. A waiver stops applying once its finding affects a
        VM or stops a service, unless it has ``accept_impact``.
      - If all hosts of a rack lose their carrier, the cause is the rack's switch.
      - In a routed underlay, ``troubleshoot`` probes many paths, and names the spine,
        link, leaf or uplink that loses packets.
      - Lost path probes are confirmed by a slow repetition, so that a policer or
        a short outage is no cause. Unprobed paths are reported.
      - The HTML report draws where each cause is and whom it affects. A matrix shows
        who can reach whom, and what the internet can reach.
      - The cloud's packets are followed through each host's interfaces, MTUs, routes,
        queueing disciplines, tc filters and firewall, without traffic.
      - The command ``make docs`` builds a searchable offline manual, with a reference
        of all playbooks, checks, modules and roles.
      - The controller needs Python 3.15, ansible-core 2.22 and the packages in ``meta/requirements.txt``.
        Hosts need none.
      - The inventory plugin ``midonet`` takes the hosts from MidoNet's API.
      - The module ``midonet_facts`` and the ``*_info`` modules answer single questions.
      - The playbook ``incidents`` lists what happened last night, and closes an incident
        by hand. The report shows the same as a timeline.
      - The playbook ``list_checks`` describes the checks, and the option ``midonet_checks``
        runs only some of them.
      - The playbook ``watch`` looks for faults that come and go. After a fix, ``troubleshoot``
        reports which causes are gone.
      - The playbooks ``split``, ``gather`` and ``merge`` collect a large fleet in
        slices.
      - The result of a run is also in ``diagnosis.json``, which has a JSON Schema.
      - The stdout callback ``midonet.diagnostics.json`` prints the result of any
        playbook as one JSON document.
      - Where ZooKeeper's files can be read, a cause says what changed before it.
        With ``midonet_since``, ``compare``, ``trace`` and ``locate`` compare with
        an earlier time, without a record of it.
      - With ``midonet_expectations``, a run fails unless the connections in a file
        work, or are blocked, as it says. ``reachability_info`` writes a first such
        file for a project.
      - With ``midonet_keep_records``, older records are compressed, and the first
        record of each recent incident is kept.
      - Your own Python programs can open a record with the class ``Analysis``.
      release_summary: The first release finds the root cause of connectivity problems
        in a MidoNet cloud, on live hosts or from a saved record.
    fragments:
    - first-release.yml
    modules:
    - description: The BGP routers and sessions of a MidoNet gateway
      name: bgp_info
      namespace: ''
    - description: A Cassandra server and its view of the ring
      name: cassandra_info
      namespace: ''
    - description: Print the counts of one layer's findings (internal)
      name: check
      namespace: ''
    - description: Run a host's job of the current step (internal)
      name: collect
      namespace: ''
    - description: The kernel datapath of a MidoNet host
      name: datapath_info
      namespace: ''
    - description: The firewall of a host
      name: firewall_info
      namespace: ''
    - description: Summarise or search the flows of a datapath
      name: flows_info
      namespace: ''
    - description: The port bindings of a host
      name: host_bindings_info
      namespace: ''
    - description: Gather facts about a MidoNet host
      name: midonet_facts
      namespace: ''
    - description: A host's connectivity to NSDB
      name: nsdb_info
      namespace: ''
    - description: Ping peers with small and full\-size packets
      name: ping_info
      namespace: ''
    - description: Begin a run, or plan its next step (internal)
      name: plan
      namespace: ''
    - description: Whether the virtual topology allows some connections, or who can
        reach whom
      name: reachability_info
      namespace: ''
    - description: The virtual topology from NSDB or the MidoNet API
      name: topology_info
      namespace: ''
    - description: The tunnel zones and their members
      name: tunnel_zone_info
      namespace: ''
    - description: Set the exit code of a run (internal)
      name: verdict
      namespace: ''
    - description: A ZooKeeper server
      name: zookeeper_info
      namespace: ''
    objects:
      role:
      - description: 'The MidoNet agents: processes, versions, configuration, identity
          and recent errors'
        name: agent
        namespace: null
      - description: The REST API
        name: api
        namespace: null
      - description: The BGP daemons of the gateways and their sessions
        name: bgp
        namespace: null
      - description: Cassandra nodes and their ring
        name: cassandra
        namespace: null
      - description: Real packets through the agents and their tunnels
        name: connectivity
        namespace: null
      - description: Connectivity from NSDB clients to ZooKeeper and Cassandra
        name: nsdb
        namespace: null
      - description: Datapaths, tunnel zones and tunnels
        name: overlay
        namespace: null
      - description: Finds the root causes of the other roles' findings and writes
          the reports
        name: report
        namespace: null
      - description: 'The virtual topology: routers and their ports'
        name: topology
        namespace: null
      - description: 'The underlay: links, addresses, routes, neighbours, clocks,
          disks, firewalls and the paths between hosts'
        name: underlay
        namespace: null
      - description: The interfaces of VMs and their bindings
        name: vm
        namespace: null
      - description: ZooKeeper servers and their ensemble
        name: zookeeper
        namespace: null
    plugins:
      callback:
      - description: The diagnosis as one JSON document
        name: json
        namespace: null
      - description: One line of progress, then the diagnosis
        name: quiet
        namespace: null
      - description: Shows the diagnosis again after the recap
        name: screen
        namespace: null
      inventory:
      - description: The hosts of a MidoNet cloud, from its REST API
        name: midonet
        namespace: null
      lookup:
      - description: Choose the hosts of the play that sets the exit code (internal)
        name: verdict_hosts
        namespace: null
    release_date: '2027-01-08'
