# SPDX-License-Identifier: Apache-2.0
# The probe's boot sector: loads the sectors after it, and calls probe_main.
	.code16
	.section .boot, "ax"
	ljmp	$0, $start
start:	xor	%eax, %eax
	mov	%ax, %ds
	mov	%ax, %es
	mov	%ax, %ss
	mov	$0x7c00, %esp
	cld
	sti
	mov	$0x42, %ah		# the BIOS has left the boot disk's number in %dl
	mov	$packet, %si
	int	$0x13
	jc	failed
	mov	$bss_begin, %di
	mov	$bss_end, %cx
	sub	%di, %cx
	xor	%al, %al
	rep stosb
	calll	probe_main
failed:	hlt
	jmp	failed

packet:	.word	16, sectors, 0x7e00, 0
	.quad	1
	.org	510
	.word	0xaa55
