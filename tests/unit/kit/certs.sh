#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Certificates for tests of TLS: certs.sh FOLDER ADDRESS makes FOLDER/server, for a server at that address, and FOLDER/client, as QEMU reads them.
set -eu

cd "$1"
mkdir server client
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout ca-key.pem -out ca-cert.pem -subj /CN=ca -days 2 \
	-addext keyUsage=critical,keyCertSign 2>log

# sign WHO EXTENSION...
sign() {
	who=$1
	shift
	printf '%s\n' keyUsage=digitalSignature "$@" >extensions
	openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout "$who/$who-key.pem" -out request -subj "/CN=$who" 2>>log
	openssl x509 -req -in request -CA ca-cert.pem -CAkey ca-key.pem -CAcreateserial -days 2 -extfile extensions -out "$who/$who-cert.pem" 2>>log
	cp ca-cert.pem "$who"
}
sign server extendedKeyUsage=serverAuth "subjectAltName=IP:$2"
sign client extendedKeyUsage=clientAuth

# Without this file a QEMU server searches for a prime at each start, which takes a random time.
openssl genpkey -genparam -algorithm DH -pkeyopt group:ffdhe2048 -out server/dh-params.pem
