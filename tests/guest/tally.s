# SPDX-License-Identifier: Apache-2.0
# A guest of one boot sector, for node machines, in which Linux may take minutes to start.
# It counts on from the number in sector 1. It writes each count to a sector of its own and to sector 1,
# and only then prints "FIRST COUNT" in hexadecimal. FIRST is the number that this boot has found.
	.code16
	.set	count, 0x8000
	xor	%ax, %ax
	mov	%ax, %ds
	sti
	mov	$0x42, %ah		# read
	call	disk
	mov	count, %ebp
next:	incl	count
	imul	$73, count, %ax
	and	$0x3fff, %ax
	add	$8, %ax
	call	write
	mov	$1, %ax
	call	write
	mov	%ebp, %ebx
	call	number
	mov	$32, %al
	out	%al, %dx
	mov	count, %ebx
	call	number
	mov	$10, %al
	out	%al, %dx
	hlt				# until the timer's next tick
	jmp	next

write:	mov	%ax, sector
	mov	$0x4300, %ax
disk:	mov	$packet, %si
	mov	$0x80, %dl
	int	$0x13
failed:	jc	failed
	ret

number:	mov	$0x3f8, %dx
	mov	$8, %cx
digit:	rol	$4, %ebx
	mov	%bx, %si
	and	$15, %si
	mov	digits(%si), %al
	out	%al, %dx
	loop	digit
	ret

digits:	.ascii	"0123456789abcdef"
packet:	.word	16, 1, count, 0
sector:	.quad	1
	.org	510
	.word	0xaa55
