---
# To describe your own cloud, copy this directory, add your hosts and run
#
#   ansible-playbook midonet.diagnostics.troubleshoot -i inventories/mine --become
#
# The playbooks use these five groups. Leave out any you don't have; a host can be in several. If your groups have other names, add
# them as children (see zookeeper below) or map them with -e midonet_compute_group=… and so on.
all:
  children:
    # Hosts that run virtual machines and the MidoNet agent.
    compute:
      hosts:
        compute[1:3].example.net:

    # Hosts that run the agent and connect the cloud to the outside by BGP, or any hosts that speak BGP with FRR or Quagga.
    gateway:
      hosts:
        gateway1.example.net:
          # Labels help to group findings: the same fault on every host in a rack is reported once.
          midonet_labels:
            rack: A1
        gateway2.example.net:
          midonet_labels:
            rack: B1

    # ZooKeeper servers, which hold the network state (NSDB).
    zookeeper:
      children:
        nsdb_nodes:

    # Cassandra servers, if your release stores flow state there.
    cassandra:
      children:
        nsdb_nodes:

    # Hosts that run the REST API or the cluster service, and midonet-cli with its configuration.
    api:
      hosts:
        api1.example.net:

    # A group of your own, used twice above.
    nsdb_nodes:
      hosts:
        nsdb[1:3].example.net:
