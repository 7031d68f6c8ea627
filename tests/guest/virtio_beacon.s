# SPDX-License-Identifier: Apache-2.0
# A guest of one boot sector with a virtio NIC on the main bus, which it drives by the legacy interface.
# At each tick of the BIOS's timer (55 ms) it sends a frame.
	.code16
	RINGS = 0x10000			# the sending queue, and 16 KiB further the receiving one
	AVAILABLE = 4096		# behind 256 descriptors
	xor	%ax, %ax
	mov	%ax, %ds
	cld
	sti
	mov	$0xb102, %ax		# PCI BIOS: find the card
	mov	$0x1000, %cx
	mov	$0x1af4, %dx
	xor	%si, %si
	int	$0x1a
failed:	jc	failed
	mov	$0xb10c, %ax		# allow its ports and its DMA, but no interrupt
	mov	$4, %di
	mov	$0x405, %cx
	int	$0x1a
	mov	$0xb109, %ax		# read its first port
	mov	$0x10, %di
	int	$0x1a
	and	$0xfffc, %cx
	mov	%cx, %bp

	push	$RINGS >> 4
	pop	%es
	xor	%di, %di
	xor	%ax, %ax
	mov	$0x4000, %cx
	rep stosw
	movl	$header, %es:0		# each entry of the cleared ring names this descriptor
	movl	$70, %es:8

	lea	8(%bp), %dx		# the page of queue 0, which is selected at first
	mov	$(RINGS >> 12) + 4, %eax
	out	%eax, %dx
	lea	14(%bp), %dx
	mov	$1, %ax
	out	%ax, %dx
	lea	8(%bp), %dx		# and of queue 1
	mov	$RINGS >> 12, %eax
	out	%eax, %dx
	lea	18(%bp), %dx		# the driver is ready
	mov	$7, %al
	out	%al, %dx

	lea	16(%bp), %dx
	mov	$1, %ax
next:	mov	%es:AVAILABLE + 2, %cx	# the descriptor is free once the used ring has caught up
	cmp	%es:2 * AVAILABLE + 2, %cx
	jne	wait
	incw	%es:AVAILABLE + 2
	out	%ax, %dx
wait:	hlt
	jmp	next

	.org	256
header:	.skip	10
	.byte	2, 0, 0, 0, 0, 0xfe
	.byte	2, 0, 0, 0, 0, 0xfd
	.byte	0x88, 0xb5		# IEEE's type for experiments
	.org	510
	.word	0xaa55
