/* SPDX-License-Identifier: Apache-2.0
 * A packet socket with a filter, and the two kinds of frames that pass it. */
#include "sniffer.h"

#include "base/log.h"
#include "base/mem.h"

#include <errno.h>
#include <linux/filter.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <netinet/icmp6.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#define BUFFER_BYTES (512 * 1024) /* holds over 1,000 frames */
#define IPV4_BYTES   4
#define IPV6_BYTES   16

/* Offsets in a frame. The kernel has taken a VLAN tag out. */
enum {
	AT_SOURCE_MAC = 6,
	AT_TYPE = 12,
	AT_ARP_SENDER = 28,
	AT_NEXT_HEADER = 20,
	AT_IPV6_SOURCE = 22,
	AT_ICMP_TYPE = 54,
	AT_ND_TARGET = 62,
	FRAME_BYTES = AT_ND_TARGET + IPV6_BYTES,
};

struct packet_sniffer {
	struct sniffer sniffer;
	int fd;
};

static const uint8_t *arp_sender(const uint8_t *frame, size_t len)
{
	/* Its type; for Ethernet and IPv4, with addresses of 6 and 4 bytes. */
	static const uint8_t head[] = { 0x08, 0x06, 0, 1, 0x08, 0, 6, 4 };

	if (len < AT_ARP_SENDER + IPV4_BYTES || memcmp(frame + AT_TYPE, head, sizeof(head)) != 0)
		return NULL;
	return frame + AT_ARP_SENDER;
}

/* A solicitation without a source checks that its target is free, and the sender then takes that. */
static const uint8_t *discovery_sender(const uint8_t *frame, size_t len)
{
	static const uint8_t type[] = { 0x86, 0xdd }, nobody[IPV6_BYTES];

	if (len < FRAME_BYTES || memcmp(frame + AT_TYPE, type, sizeof(type)) != 0 ||
	    frame[AT_NEXT_HEADER] != IPPROTO_ICMPV6)
		return NULL;
	if (frame[AT_ICMP_TYPE] == ND_NEIGHBOR_SOLICIT &&
	    !memcmp(frame + AT_IPV6_SOURCE, nobody, IPV6_BYTES))
		return frame + AT_ND_TARGET;
	if (frame[AT_ICMP_TYPE] == ND_NEIGHBOR_SOLICIT || frame[AT_ICMP_TYPE] == ND_NEIGHBOR_ADVERT)
		return frame + AT_IPV6_SOURCE;
	return NULL;
}

bool sighting_in(const uint8_t *frame, size_t len, struct guest_address *ret)
{
	const uint8_t *ipv4 = arp_sender(frame, len), *ipv6 = discovery_sender(frame, len);
	struct guest_address a = { .ipv6 = ipv6 };

	if (!ipv4 && !ipv6)
		return false;
	memcpy(a.bytes, ipv6 ?: ipv4, ipv6 ? IPV6_BYTES : IPV4_BYTES);
	memcpy(a.mac, frame + AT_SOURCE_MAC, MAC_BYTES);
	if (!address_is_usable(&a))
		return false;
	*ret = a;
	return true;
}

/* A bridge takes its ports' frames before any socket of a single protocol, hence ETH_P_ALL. */
static int listen_to_all(int fd)
{
	struct sock_filter code[] = {
		BPF_STMT(BPF_LD | BPF_H | BPF_ABS, AT_TYPE),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ETH_P_ARP, 6, 0),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ETH_P_IPV6, 0, 6),
		BPF_STMT(BPF_LD | BPF_B | BPF_ABS, AT_NEXT_HEADER),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, IPPROTO_ICMPV6, 0, 4),
		BPF_STMT(BPF_LD | BPF_B | BPF_ABS, AT_ICMP_TYPE),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ND_NEIGHBOR_SOLICIT, 1, 0),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ND_NEIGHBOR_ADVERT, 0, 1),
		BPF_STMT(BPF_RET | BPF_K, FRAME_BYTES),
		BPF_STMT(BPF_RET | BPF_K, 0),
	};
	const struct sockaddr_ll all = { .sll_family = AF_PACKET,
					 .sll_protocol = htons(ETH_P_ALL) };
	const struct sock_fprog filter = { ARRAY_SIZE(code), code };
	const int yes = 1, size = BUFFER_BYTES;

	setsockopt(fd, SOL_SOCKET, SO_RCVBUFFORCE, &size, sizeof(size));
	if (setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, &filter, sizeof(filter)) < 0 ||
	    setsockopt(fd, SOL_PACKET, PACKET_IGNORE_OUTGOING, &yes, sizeof(yes)) < 0)
		return -1;
	return bind(fd, (const struct sockaddr *)&all, sizeof(all));
}

static bool next_frame(struct sniffer *s, struct sighting *ret)
{
	int fd = container_of(s, struct packet_sniffer, sniffer)->fd;
	struct sockaddr_ll from = { 0 };
	socklen_t size = sizeof(from);
	uint8_t frame[FRAME_BYTES];
	ssize_t n =
		recvfrom(fd, frame, sizeof(frame), MSG_DONTWAIT, (struct sockaddr *)&from, &size);
	struct ifreq interface = { .ifr_ifindex = from.sll_ifindex };

	*ret = (struct sighting){ 0 };
	if (n > 0 && sighting_in(frame, (size_t)n, &ret->address) &&
	    ioctl(fd, SIOCGIFNAME, &interface) == 0)
		STRCPY(ret->interface, interface.ifr_name);
	return n >= 0;
}

struct sniffer *sniffer_new(void)
{
	struct packet_sniffer *p = mem_new(struct packet_sniffer);

	p->sniffer.next = next_frame;
	p->fd = socket(AF_PACKET, SOCK_RAW | SOCK_CLOEXEC, 0);
	if (p->fd < 0 || listen_to_all(p->fd) < 0)
		log_warning("cannot listen to ARP (%s), so guests without a guest agent show no "
			    "address",
			    strerror(errno));
	return &p->sniffer;
}

void sniffer_free(struct sniffer *s)
{
	struct packet_sniffer *p = s ? container_of(s, struct packet_sniffer, sniffer) : NULL;

	if (p && p->fd >= 0)
		close(p->fd);
	free(p);
}
