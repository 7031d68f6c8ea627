domus-network(7)

; SPDX-License-Identifier: Apache-2.0

# NAME

domus-network - bridges, VLANs and address filters for guests

# NETWORKS

A NIC is a port of a Linux bridge. A network is a name for a bridge, or for one VLAN on it. Give that name wherever a bridge is expected: in definitions, to *--bridge*, or to *guest nic*.

```
domus network create dmz br0 --vlan 20
domus guest nic add web1 dmz
domus guest nic set db1 net0 bridge=dmz
```

*network create* changes nothing on the hosts, and names those that lack the bridge. The switch must carry the VLAN, tagged, on each host's port. Domus cannot check that.

A network does not change. To move guests to another VLAN, create another network and set their NICs, which works while they run. A network cannot be deleted while a guest, a snapshot or a template names it. Backups hold only its name; *cluster restore* and site directories bring networks back. A file for another program (*guest export --format*) gets the bridge and the VLAN.

# PLACEMENT

Each node reports its bridges (_bridge:NAME_ in *domus node show*), and which of them are VLAN-aware (_vlans:NAME_). A guest starts on, migrates to and recovers on only nodes that have what its NICs need. *plan* and *why* name what a node lacks. A recovery that waits for a bridge goes on when it appears.

# VLAN-AWARE BRIDGES

*domus setup* makes a new bridge VLAN-aware. Its port carries the VLANs 2 to 4094, tagged. Untagged frames count as VLAN 1: they reach the host, and NICs without a VLAN. A VLAN interface on the port, such as eth0.20, takes that VLAN away from the guests.

To convert an existing bridge, run this on one host after the other. *--bridge-on* _BRIDGE_ chooses among several.

```
domus setup --vlans on
```

The bridge stays up, and guests keep running. Setup disarms the cluster meanwhile, so nothing is fenced. It rolls back after 30 s unless you confirm, and then disconnects any guest that has started in a VLAN meanwhile.

*A guest that tags its own frames*, such as a router, loses those VLANs on a VLAN-aware bridge until its NIC lists them:

```
domus guest nic set router net0 trunk=10,20-29
```

Setup converts a bridge of ifupdown or systemd-networkd that has one port and no VLAN interface on top. For any other, run *domus disarm*, then these commands, then *domus arm*. Put the same into the host's network configuration. Also use them for a NIC that holds only a few VLANs, with a shorter list.

```
bridge vlan add dev eth0 vid 2-4094
bridge vlan add dev br0 vid 7 self    # for an interface br0.7
ip link set br0 type bridge vlan_filtering 1
```

When the bridge gains its first guest or loses its last, Linux rewrites the NIC's address filter once for each VLAN of the port. A host with one slow CPU can then miss the ring's timeout, which fails the migration in progress. A shorter list of VLANs avoids that.

# ADDRESS FILTERS

```
domus guest nic set web1 net0 mac_filter=on
domus guest nic set web1 net0 ips=192.0.2.10,2001:db8:1::/64
domus guest nic set web1 net0 ips= mac_filter=off
```

With *mac_filter* the host drops frames and ARP messages from another MAC address than the NIC's. *ips* includes that, whatever *mac_filter* says, and lists up to 8 addresses or whole subnets. The NIC then sends only:

- IPv4, IPv6, ARP and neighbour advertisements for those addresses
- the same for the link-local address that follows from its MAC address (EUI-64). NetworkManager and Windows choose another one: list that too.
- DHCP requests, probes for duplicate addresses, and RARP

IPv6 packets with option, routing or authentication headers are dropped, except multicast reports. The filter is no firewall: it does not limit what a guest receives, nor keep it from acting as a DHCP server or an IPv6 router. A clone or an instance inherits *ips*, so give it its own.

Xen guests have no *trunk* and no filters.

# SEE ALSO

*domus*(8), *domus-guest*(5), *domus-setup*(8), *domus-site*(5)
