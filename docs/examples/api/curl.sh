#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# curl.sh NAME IMAGE: creates a guest from a disk image, migrates it, and prints its events and metrics.
set -eu
name=$1 image=$2

# The token goes through a pipe, since other users can read a command line.
api() {
	path=$1
	shift
	printf 'Authorization: Bearer %s\n' "$DOMUS_TOKEN" |
		curl --silent --show-error --fail-with-body --cacert "$DOMUS_CA_FILE" --header @- "$DOMUS_URL/api/v1$path" "$@"
}

api "/uploads/$name" --upload-file "$image"
api "/volumes/default/$name/import" --json "{\"image\": \"/uploads/$name\"}"
api "/uploads/$name" --request DELETE
api /guests --json "{\"name\": \"$name\", \"memory_mib\": 256, \"disks\": [{\"volume\": \"$name\"}]}"
api "/guests/$name/start" --request POST
api "/guests/$name/migrate?plan=true" --request POST
api "/guests/$name/migrate" --request POST
# A stream has no end; 28 is curl's status after --max-time.
api "/events/stream?after=0&subject=$name" --max-time 2 --no-show-error || [ $? = 28 ]
api /metrics | grep -F "guest=\"$name\""
