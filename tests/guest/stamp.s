# SPDX-License-Identifier: Apache-2.0
# A guest of one boot sector for tests/lab/stamps.py. Every 10 ms it writes four numbers to sector 1, and only then
# prints them in hexadecimal: its counter, the counter that this boot has found, a boot id, and its owner's epoch.
# A guest cannot see the epoch, so it takes the last four bytes that have come from its console.
	.code16
	.set	count, 0x9000
	.set	first, count + 4
	.set	boot, count + 8
	.set	epoch, count + 12
	xor	%ax, %ax
	mov	%ax, %ds
	mov	$0x34, %al		# the timer ticks 100 times a second
	out	%al, $0x43
	mov	$11932, %ax
	out	%al, $0x40
	mov	%ah, %al
	out	%al, $0x40
	sti
	mov	$0x42, %ah		# read
	call	disk
	mov	count, %eax
	mov	%eax, first
	rdtsc
	mov	%eax, boot
	movl	$0, epoch

listen:	mov	$0x3fd, %dx
	in	%dx, %al
	test	$1, %al
	jz	stamp
	mov	$0x3f8, %dx
	in	%dx, %al
	shll	$8, epoch
	mov	%al, epoch
	jmp	listen

stamp:	incl	count
	mov	$0x4300, %ax		# write
	call	disk
	mov	$0x3f8, %dx
	mov	$digits, %bx
	mov	$count, %si
print:	mov	(%si), %al
	shr	$4, %al
	xlat
	out	%al, %dx
	lodsb
	and	$15, %al
	xlat
	out	%al, %dx
	cmp	$count + 16, %si
	jne	print
	mov	$10, %al
	out	%al, %dx
	hlt
	jmp	listen

disk:	mov	$packet, %si
	mov	$0x80, %dl
	int	$0x13
failed:	jc	failed
	ret

digits:	.ascii	"0123456789abcdef"
packet:	.word	16, 1, count, 0
	.quad	1
	.org	510
	.word	0xaa55
