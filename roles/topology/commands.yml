---
# What is asked about the virtual topology.
commands:
  - id: topology.routers
    describes: Virtual routers and their ports.
    groups: [api]
    command: |
      routers=$(midonet-cli -e 'list router') || { printf '%s\n' "$routers"; exit 1; }
      printf '%s\n' "$routers"
      section ports
      printf '%s\n' "$routers" | while read -r word id rest; do
        [ "$word" = router ] && printf 'router %s list port\n' "$id"
      done | midonet-cli
    after: overlay.hosts
    instead_of: topology.rest
    lane: slow
    timeout: 15
    cap: 8388608

  - id: topology.rest
    describes: >-
      Logs in to the REST API with .midonetrc and reads hosts, tunnel zones, ports, routers, BGP peers, networks and routes, bridges,
      chains and traces, most important first.
    groups: [api]
    command: |
      rest_login || exit
      hosts=$(rest_get /hosts collection.Host-v3 collection.Host-v2 | rest_lean)
      printf '%s\n' "$hosts"
      # An API that says nothing is not asked again, nor one without its database (503), nor one that refuses its own token (401): each
      # request is a failed login at Keystone.
      case $hosts in
        "### /hosts${nl}HTTP/"[0-9]" "[45]0[13]* | "### /hosts${nl}HTTP/"[0-9].[0-9]" "[45]0[13]*) exit 1 ;;
        *"${nl}HTTP/"*) ;;
        *) exit 1 ;;
      esac
      # Up to 2015.06 addresses have a slash, and these types lower versions. Each wrong guess is one more request.
      case $hosts in *'"/'*) versions='v2 v3' ;; *) versions='v3 v2' ;; esac
      list() { rest_get "/$1" "collection.$2-${versions% *}" "collection.$2-${versions#* }" | rest_lean; }
      lists=$(together 'rest_get /tunnel_zones collection.TunnelZone-v1' 'list ports Port' 'list routers Router')
      printf '%s\n' "$lists"
      of() {
        path=$1
        shift
        printf '%s\n' "$lists" | sed -n "\\|^### $path\$|,/^### /p" | rest_ids "$@" | head -n 64
      }
      peers() {
        peers=$(of /ports hostId networkAddress | rest_each /ports/ID/bgps collection.Bgp-v1)
        printf '%s\n' "$peers"
        printf '%s' "$peers" | rest_ids peerAddr | head -n 64 | rest_each /bgps/ID/ad_routes collection.AdRoute-v1
      }
      members='of /tunnel_zones | rest_each /tunnel_zones/ID/hosts collection.TunnelZoneHost-v1'
      case $versions in
        v2*) together "$members" peers ;;
        *)
          together "$members" 'of /routers asNumber | rest_each /routers/ID/bgp_peers collection.BgpPeer-v1' \
            'of /routers asNumber | rest_each /routers/ID/bgp_networks collection.BgpNetwork-v1' \
            'of /routers asNumber | rest_each /routers/ID/routes collection.Route-v1'
          ;;
      esac
      together 'rest_get /bridges collection.Bridge-v4 collection.Bridge-v3 | rest_lean' 'rest_get /chains collection.Chain-v1 | rest_lean' \
        'rest_get /traces collection.TraceRequest-v1' 'rest_get /system_state SystemState-v2'
    after: api.http
    lane: slow
    timeout: 20
    cap: 67108864

  - id: topology.host_bindings
    describes: >-
      The binding lists of the first thousand hosts. Only up to 2015.06, which stores a binding with both the port and the host.
    groups: [api]
    command: |
      [ "$generation" != v5 ] || exit 0
      rest_login || exit
      rest_get /hosts collection.Host-v3 collection.Host-v2 | rest_ids | head -n 1000 |
        rest_each /hosts/ID/ports collection.HostInterfacePort-v1
    after: topology.rest
    lane: slow
    timeout: 10
    cap: 8388608

  - id: topology.subnets
    describes: DHCP settings of the first 500 virtual bridges, from the REST API.
    groups: [api]
    command: |
      rest_login || exit
      rest_get /bridges collection.Bridge-v4 collection.Bridge-v3 | rest_ids | head -n 500 |
        rest_each /bridges/ID/dhcp collection.DhcpSubnet-v2
    after: topology.rest
    lane: slow
    timeout: 15
    cap: 2097152

  - id: topology.machines
    describes: >-
      VM addresses and their ports on the first 500 virtual bridges. If a MAC table has forgotten a VM, also the interfaces of the first
      500 hosts. Takes hundreds of requests.
    groups: [api]
    cost: heavy
    command: |
      rest_login || exit
      bridges=$(rest_get /bridges collection.Bridge-v4 collection.Bridge-v3 | rest_ids | head -n 500)
      leases=$(printf '%s\n' "$bridges" | rest_each /bridges/ID/dhcp collection.DhcpSubnet-v2 | rest_subnets |
        rest_each /bridges/ID/hosts collection.DhcpHost-v2)
      printf '%s\n' "$leases"
      tables=$(printf '%s\n' "$bridges" | rest_each /bridges/ID/mac_table collection.MacPort-v2)
      printf '%s\n' "$tables"
      macs() { printf '%s\n' "$1" | grep -o '"macAddr" *: *"[^"]*"' | sort -u; }
      # The tables count twice, so only addresses that they lack are unique.
      forgotten=$({ macs "$leases"; macs "$tables"; macs "$tables"; } | sort | uniq -u)
      [ -z "$forgotten" ] ||
        rest_get /hosts collection.Host-v3 collection.Host-v2 | rest_ids | head -n 500 |
        rest_each /hosts/ID/interfaces collection.Interface-v1 | rest_lean
    after: topology.rest
    lane: slow
    timeout: 15
    cap: 8388608

  - id: topology.neutron_copy
    describes: MidoNet's own copy of Neutron's networks, ports, floating addresses and security groups. Needs no OpenStack credentials.
    groups: [api]
    cost: heavy
    command: rest_login && rest_neutron
    after: topology.rest
    lane: slow
    timeout: 15
    cap: 16777216

  - id: topology.neutron
    describes: >-
      Neutron's networks, routers, ports, floating addresses, agents and the security groups in use, in bulk, and MidoNet's copy of them.
      Requires an OpenStack client and credentials (root's openrc file, or clouds.yaml).
    groups: [api]
    rounds: [2]
    command: |
      if [ -z "$OS_AUTH_URL" ]; then
        for file in /root/admin-openrc.sh /root/admin-openrc /root/adminrc /root/keystonerc_admin /root/openrc /etc/kolla/admin-openrc.sh; do
          [ ! -r "$file" ] || break
        done
        # Read and never run. What only a shell could work out, such as a password that it asks for, is left out.
        [ ! -r "$file" ] || while IFS= read -r line; do
          line=${line#export }
          name=${line%%=*} value=${line#*=}
          case $name in *[!A-Z0-9_]*) continue ;; OS_*) ;; *) continue ;; esac
          case $value in \"*\" | \'*\') value=${value#?} value=${value%?} ;; esac
          case $value in *[\$\`]*) ;; *) export "$name=$value" ;; esac
        done <"$file"
      fi
      for file in "$OS_CLIENT_CONFIG_FILE" "$HOME/.config/openstack/clouds.yaml" /etc/openstack/clouds.yaml ''; do
        [ ! -r "$file" ] || break
      done
      [ -n "$OS_AUTH_URL$file" ] || { echo 'the API host has no credentials for Neutron (clouds.yaml or /root/admin-openrc)' >&2; exit 0; }
      # One login for all lists. Exit code 69: this Python has no usable openstacksdk. Errors may quote credentials: only their type is printed.
      sdk='
      import collections, json, os, sys
      try:
          from openstack import config, connect
      except ImportError:
          sys.exit(69)
      fields = """id name status admin_state_up mac_address fixed_ips security_groups network_id device_owner binding:host_id provider:network_type
      agent_type host alive floating_ip_address fixed_ip_address port_id tenant_id security_group_rules""".split()
      def get(url):
          answer = neutron.get(url, raise_exc=False)
          if answer.status_code not in (200, 404):
              sys.exit("Neutron answered HTTP %d" % answer.status_code)
          return answer.json() if answer.status_code == 200 else None
      def listed(key, filters=""):
          rows, url = [], "/%s?fields=%s%s" % (key.replace("_", "-"), "&fields=".join(fields), filters)
          while url:
              page = get(url)
              if page is None:
                  return None
              rows += page[key]
              url = "".join(link["href"] for link in page.get(key + "_links", []) if link["rel"] == "next")
          return rows
      def show(name, rows):
          if rows is not None:
              print("### %s\n%s" % (name, json.dumps(rows, separators=(",", ":"))))
          return rows or []
      # Listing groups or rules creates the default group of the first project in the filter, else of our own. Fetching by ID creates
      # nothing, so do that until a default group turns up, then list the rest with its project first.
      def groups_of(ports):
          found, projects = {}, sorted(set(port["tenant_id"] for port in ports if port.get("security_groups")))
          for key, count in collections.Counter(key for port in ports for key in port.get("security_groups") or []).most_common():
              page = key not in found and get("/security-groups/%s?fields=%s" % (key, "&fields=".join(fields)))
              if page:
                  group = found[key] = page["security_group"]
                  while projects and group["name"] == "default" and group["tenant_id"]:
                      filters = "".join("&tenant_id=" + one for one in [group["tenant_id"]] + projects[:100])
                      found.update((one["id"], one) for one in listed("security_groups", filters) or [])
                      del projects[:100]
          return list(found.values())
      try:
          clouds = sorted(config.OpenStackConfig().get_cloud_names(), key=lambda name: (name != "envvars", "admin" not in name, name))
          neutron = connect(cloud=os.environ.get("OS_CLOUD") or clouds[0], api_timeout=15).network
          lists = [show(name, listed(name.replace("_", ""))) for name in "networks ports floating_ips routers agents".split()]
          groups = groups_of(lists[1])
          show("security_group_rules", [rule for group in groups for rule in group.pop("security_group_rules")])
          show("security_groups", groups)
      except Exception as error:
          sys.exit("Neutron could not be asked: " + type(error).__name__)
      '
      # A slow Neutron must not make its host look slow.
      c_now
      end=$((t / 100 + 18))
      in_time() {
        c_now
        [ $((t / 100)) -lt "$end" ] && c_guarded $((end - t / 100)) "$@"
      }
      list() {
        section "$1"
        case $client in
          neutron) in_time neutron "$3-list" -f json ;;
          # Releases before 3.9 have no --long for ports.
          *) in_time openstack $2 list $4 -f json 2>/dev/null || in_time openstack $2 list -f json ;;
        esac
      }
      lists() {
        for python in $(sed -n '1s/^#! *\([^ ]*python[0-9.]*\).*/\1/p' "$(command -v openstack)" 2>/dev/null) python3; do
          command -v "$python" >/dev/null || continue
          in_time "$python" -B -u -W ignore -c "$sdk"
          [ $? = 69 ] || return 0
        done
        case $(command -v openstack >/dev/null && openstack --version 2>&1) in
          'openstack '[012].* | '') client=neutron ;;
          *) client=openstack ;;
        esac
        command -v "$client" >/dev/null || { echo 'the API host has neither openstacksdk nor a Neutron client' >&2; exit 0; }
        list networks network net
        list ports port port --long
        list floating_ips 'floating ip' floatingip
        list routers router router
        list agents 'network agent' agent
      }
      # Python imports from the current directory.
      cd / || exit
      before=
      ! rest_login >/dev/null 2>&1 || before=$(rest_neutron)
      lists
      [ -n "$before" ] || exit 0
      printf '%s\n' "$before"
      # An object that changed while Neutron was listing is not a difference.
      section changing
      { printf '%s\n' "$before"; rest_neutron; } | sed "s/{\"id\"/\\$nl&/g" | sed 's/[],]$//' | sort | uniq -u | sed -n 's/^{"id":"\([^"]*\)".*/\1/p'
    lane: slow
    timeout: 26
    cap: 16777216

  - id: topology.rest_details
    describes: >-
      Routes, ARP tables, rules, interfaces, bindings and zone members for up to 100 routers, bridges, chains and hosts each. Takes
      hundreds of requests.
    groups: [api]
    cost: heavy
    command: |
      rest_login || exit
      rest_get / Application-v5
      first() { printf '%s' "$1" | rest_ids | head -n 100; }
      hosts=$(rest_get /hosts collection.Host-v3 collection.Host-v2)
      printf '%s\n' "$hosts"
      first "$hosts" | rest_each /hosts/ID/interfaces collection.Interface-v1
      first "$hosts" | rest_each /hosts/ID/ports collection.HostInterfacePort-v1
      zones=$(rest_get /tunnel_zones collection.TunnelZone-v1)
      printf '%s\n' "$zones"
      first "$zones" | rest_each /tunnel_zones/ID/hosts collection.TunnelZoneHost-v1
      first "$(rest_get /routers collection.Router-v3 collection.Router-v2)" | rest_each /routers/ID/routes collection.Route-v1
      first "$(rest_get /bridges collection.Bridge-v4 collection.Bridge-v3)" | rest_each /bridges/ID/arp_table collection.IP4Mac-v1
      first "$(rest_get /chains collection.Chain-v1)" | rest_each /chains/ID/rules collection.Rule-v2
    after: api.http
    lane: slow
    timeout: 25
    cap: 16777216
