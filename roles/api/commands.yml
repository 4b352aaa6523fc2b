---
# The commands that run on an API host.
commands:
  - id: api.http
    label: the test request to the API
    describes: The REST API's response to an anonymous request for its root.
    groups: [api]
    command:
      legacy: probe_api 8080
      v5: probe_api 8181
    lane: slow
    timeout: 14
    cap: 65536
    redact: api

  - id: api.keystone
    label: the API's test of a token
    describes: >-
      The REST API's response to a made-up token, which shows whether it can reach Keystone. Only on a host without .midonetrc, where no
      login shows that.
    groups: [api]
    command:
      legacy: try_token 8080
      v5: try_token 8181
    after: api.http
    lane: slow
    timeout: 16
    only_for: [api]
    redact: api

  - id: api.config
    label: the API server's configuration
    describes: Configuration files of the API server, and the URL in .midonetrc.
    groups: [api]
    command: |
      find_service cluster
      for file in /usr/share/midonet-api/WEB-INF/web.xml /usr/share/midonet-api/WEB-INF/classes/logback.xml \
        /etc/midonet-cluster/logback.xml "$HOME/.midonetrc"; do
        case $file in /etc/*) place=$service_root$file ;; *) place=$file ;; esac
        [ -e "$place" ] || continue
        section "$file"
        case $file in *.xml) cat "$place" ;; *) printf '[cli]\napi_url = %s\n' "$(midonetrc_setting api_url)" ;; esac
        echo
      done
    cap: 65536
    redact: config
    scrub: [config_secrets, xml_secrets]
    settings: [auth-auth_provider, zookeeper-zookeeper_hosts, zookeeper-midolman_root_key, api_url, file]

  - id: api.log
    label: the API server's log
    describes: The API server's recent errors, warnings and NSDB events; newest last.
    groups: [api]
    command: |
      date '+%s %Y-%m-%d %H:%M:%S %z'
      find_service cluster
      logs=$service_root/var/log/midonet-cluster
      words='event[.]api[.]Nsdb|Client session timed out|Unable to reconnect to ZooKeeper'
      log_records 40000 "$words" "$logs/midonet-cluster.log" "$logs"/*.event.log \
        /var/log/tomcat*/midonet-api.log /var/log/tomcat*/midonet-api.event.log /var/log/tomcat*/catalina.out \
        "$(ls -t /var/log/tomcat*/localhost.2*.log 2>/dev/null | head -n 1)"
    timeout: 8
    cap: 131072
    redact: log
    scrub: [ini_secrets]
