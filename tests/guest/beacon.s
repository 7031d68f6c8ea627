# SPDX-License-Identifier: Apache-2.0
# A guest of one boot sector with an rtl8139 card. At each tick of the BIOS's timer (55 ms) it sends
# a frame to the switch of tests/lab/hostswitch.py. The frames of one boot count up from 1.
# With ARP defined, the frame announces the address 192.0.2.7 instead.
	.code16
	xor	%ax, %ax
	mov	%ax, %ds
	mov	%ax, %es
	cld
	sti
	mov	$0xb102, %ax		# PCI BIOS: find the card
	mov	$0x8139, %cx
	mov	$0x10ec, %dx
	xor	%si, %si
	int	$0x1a
failed:	jc	failed
	mov	$0xb10c, %ax		# allow its ports and its DMA
	mov	$4, %di
	mov	$5, %cx
	int	$0x1a
	mov	$0xb109, %ax		# read its first port
	mov	$0x10, %di
	int	$0x1a
	and	$0xfffc, %cx
	mov	%cx, %bp

	mov	%bp, %dx		# its MAC address
	mov	$source, %di
	mov	$6, %cx
mac:	insb
	inc	%dx
	loop	mac
	lea	0x37(%bp), %dx		# switch the transmitter on
	mov	$4, %al
	out	%al, %dx

	xor	%si, %si		# the card uses its four descriptors in turn
next:	incl	count
	lea	0x20(%bp,%si), %dx
	mov	$frame, %eax
	out	%eax, %dx
	lea	0x10(%bp,%si), %dx
	mov	$60, %eax		# the length sends it
	out	%eax, %dx
	add	$4, %si
	and	$12, %si
	hlt
	jmp	next

	.org	256
frame:	.byte	2, 0, 0, 0, 0, 0xfe
source:	.skip	6
	.ifdef	ARP
	.byte	8, 6, 0, 1, 8, 0, 6, 4, 0, 1	# a request, for Ethernet and IPv4
	.byte	0, 0, 0, 0, 0, 0, 192, 0, 2, 7
	.byte	0, 0, 0, 0, 0, 0, 192, 0, 2, 7
	.else
	.byte	0x88, 0xb5		# IEEE's type for experiments
	.endif
count:	.long	0
	.org	510
	.word	0xaa55
