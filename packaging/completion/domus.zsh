#compdef domus
# SPDX-License-Identifier: Apache-2.0
# Completion of domus(8) for zsh. It asks the completion for bash, so both shells offer the same words.

local script=${functions_source[_domus]:h:h:h}/bash-completion/completions/domus expl
local -a found

found=(${(f)"$(bash -c 'source "$0"; COMP_WORDS=("$@"); COMP_CWORD=$(($# - 1)); _domus; printf "%s\n" "${COMPREPLY[@]}"' \
	$script "${(@Q)words[1,CURRENT-1]}" "${(Q)PREFIX}" </dev/null)"})
_wanted values expl argument compadd -f -a found
