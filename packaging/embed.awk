# SPDX-License-Identifier: Apache-2.0
# Turns a shell script into a C string. A line ". PATH" is replaced by that file, and @NAME@ by the C macro NAME.
# Comments and empty lines are left out, unless the variable whole is set.

function embed(path,    line, status) {
	while ((status = getline line <path) > 0) {
		if (line ~ /^\. /) {
			embed(substr(line, 3))
		} else if (whole || line !~ /^[ \t]*(#|$)/) {
			gsub(/[\\"?]/, "\\\\&", line)
			while (match(line, /@[A-Z][A-Z_]+@/))
				line = substr(line, 1, RSTART - 1) "\" " substr(line, RSTART + 1, RLENGTH - 2) " \"" substr(line, RSTART + RLENGTH)
			print "\"" line "\\n\""
		}
	}
	if (status < 0) {
		print path ": cannot be read" >"/dev/stderr"
		exit 1
	}
}

BEGIN { embed(ARGV[1]) }
