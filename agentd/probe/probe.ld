/* SPDX-License-Identifier: Apache-2.0
 * The probe runs in real mode with all segments 0, so all of it lies in the first 64 KiB. */
OUTPUT_FORMAT(binary)
SECTIONS
{
	. = 0x7c00;
	.text : { *(.boot) *(.text*) *(.rodata*) *(.data*) }
	sectors = (. - 0x7c00 - 1) / 512;
	/* An emulator is slow to write to a page that holds code. */
	.bss ALIGN(4096) (NOLOAD) : { bss_begin = .; *(.bss*) bss_end = .; }
	ASSERT(bss_end < 0x10000, "the probe does not fit into one segment")
	/DISCARD/ : { *(.note*) *(.comment) *(.eh_frame) }
}
