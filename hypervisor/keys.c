/* SPDX-License-Identifier: Apache-2.0
 * The keys of a guest's keyboard. */
#include "keys.h"

#include "base/mem.h"

#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>

/* Besides letters and digits. */
static const char names[] =
	" shift shift_r alt alt_r ctrl ctrl_r meta_l meta_r menu esc backspace tab ret spc"
	" minus equal bracket_left bracket_right semicolon apostrophe grave_accent backslash"
	" comma dot slash asterisk less caps_lock num_lock scroll_lock sysrq print pause"
	" home end pgup pgdn left right up down insert delete"
	" f1 f2 f3 f4 f5 f6 f7 f8 f9 f10 f11 f12 kp_0 kp_1 kp_2 kp_3 kp_4 kp_5 kp_6 kp_7 kp_8 kp_9"
	" kp_add kp_subtract kp_multiply kp_divide kp_decimal kp_enter ";

static const char *const aliases[][2] = {
	{ "enter", "ret" },        { "return", "ret" },     { "space", "spc" },
	{ "del", "delete" },       { "escape", "esc" },     { "win", "meta_l" },
	{ "altgr", "alt_r" },      { "pageup", "pgup" },    { "pagedown", "pgdn" },
	{ "leftctrl", "ctrl" },    { "leftalt", "alt" },    { "leftshift", "shift" },
	{ "rightctrl", "ctrl_r" }, { "rightalt", "alt_r" }, { "rightshift", "shift_r" },
	{ "leftmeta", "meta_l" },
};

/* What a key types without and with shift. */
static const char *const signs[][2] = {
	{ "1!", "1" },
	{ "2@", "2" },
	{ "3#", "3" },
	{ "4$", "4" },
	{ "5%", "5" },
	{ "6^", "6" },
	{ "7&", "7" },
	{ "8*", "8" },
	{ "9(", "9" },
	{ "0)", "0" },
	{ "-_", "minus" },
	{ "=+", "equal" },
	{ "[{", "bracket_left" },
	{ "]}", "bracket_right" },
	{ ";:", "semicolon" },
	{ "'\"", "apostrophe" },
	{ "`~", "grave_accent" },
	{ "\\|", "backslash" },
	{ ",<", "comma" },
	{ ".>", "dot" },
	{ "/?", "slash" },
	{ " ", "spc" },
	{ "\t", "tab" },
	{ "\n", "ret" },
};

static int add_key(struct chord *chord, const char *name)
{
	char spaced[CHORD_TEXT_MAX + 2];

	if (!strncmp(name, "key_", 4))
		name += 4;
	for (size_t i = 0; i < ARRAY_SIZE(aliases); i++)
		if (!strcmp(name, aliases[i][0]))
			name = aliases[i][1];
	snprintf(spaced, sizeof(spaced), " %s ", name);
	if (chord->n == CHORD_KEYS_MAX || !isalnum((unsigned char)*name) ||
	    (name[1] && !strstr(names, spaced)))
		return -EINVAL;
	return STRCPY(chord->keys[chord->n++], name);
}

int keys_parse(const char *text, struct chord *ret)
{
	char copy[CHORD_TEXT_MAX], *rest = copy;
	struct chord chord = { 0 };

	if (STRCPY(copy, text) < 0 || strchr(copy, ' '))
		return -EINVAL;
	for (char *p = copy; *p; p++)
		*p = (char)tolower((unsigned char)*p);
	while (rest)
		if (add_key(&chord, strsep(&rest, "-+")) < 0)
			return -EINVAL;
	*ret = chord;
	return 0;
}

int keys_of_char(char c, char ret[static CHORD_TEXT_MAX])
{
	if (isalpha((unsigned char)c)) {
		snprintf(ret, CHORD_TEXT_MAX, "%s%c", isupper(c) ? "shift-" : "", tolower(c));
		return 0;
	}
	for (size_t i = 0; c && i < ARRAY_SIZE(signs); i++)
		if (strchr(signs[i][0], c)) {
			snprintf(ret, CHORD_TEXT_MAX, "%s%s", c == signs[i][0][0] ? "" : "shift-",
				 signs[i][1]);
			return 0;
		}
	return -EINVAL;
}
