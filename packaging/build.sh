#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Makes the tarball, and packages of that tarball. Run it at the top of a clone or of an unpacked tarball.
#
#	build.sh dist BUILD	BUILD/dist/domus-VERSION.tar.gz
#	build.sh deb BUILD	BUILD/deb: the packages for this release of Debian, as a repository for apt
#	build.sh rpm BUILD	BUILD/rpm
set -eu
umask 022
# The packages' own make must not inherit the caller's BUILD, PREFIX or SAN.
unset MAKEFLAGS MAKELEVEL MFLAGS BUILD PREFIX SAN

header=agentd/proto/methods.h

# A clone adds its number of commits to the release. A tarball holds that whole version already.
find_version() {
	version=$(sed -n 's/^#define DOMUS_VERSION "\([^"]*\)".*/\1/p' $header)
	epoch=$(stat -c %Y $header)
	[ -e .git ] || return 0
	version=$version.$(git rev-list --count HEAD)
	epoch=$(git log -1 --format=%ct)
	[ "$(git rev-parse --is-shallow-repository)" = false ] ||
		echo "warning: version $version is too low, since this clone is shallow: git fetch --unshallow" >&2
}

list_files() {
	if [ -e .git ]; then
		git ls-files -z
	else
		find . \( -path ./build -o -samefile "$build" \) -prune -o ! -type d -print0
	fi
}

make_dist() {
	list_files >"$work/files"
	tar -cf "$work/files.tar" --null -T "$work/files"
	mkdir -p "$tree" "$build/dist"
	tar -xf "$work/files.tar" -C "$tree"
	sed -i "s/^\(#define DOMUS_VERSION \)\"[^\"]*\"/\1\"$version\"/" "$tree/$header"
	sed -i "s/^Version:.*/Version: $version/" "$tree/packaging/rpm/domus.spec"
	tar -czf "$work/dist.tar.gz" -C "$work" --sort=name --mtime="@$epoch" --owner=0 --group=0 \
		--numeric-owner --mode=u+w,go=u-w "domus-$version"
	mv "$work/dist.tar.gz" "$tarball"
}

# The release in the revision lets an upgrade of Debian replace the packages of the same commit.
changelog() {
	# shellcheck disable=SC1091
	. /etc/os-release
	cat <<-END
		domus ($version-1~deb${VERSION_ID:-99}) $VERSION_CODENAME; urgency=medium

		  * Packages of Domus $version. See changelog.gz.

		 -- $(sed -n 's/^Maintainer: //p' packaging/debian/control)  $(date -uR -d "@$epoch")
	END
}

publish() {
	rm -rf "${build:?}/$1"
	mv "$work/out" "$build/$1"
	ls "$build/$1/"*".$1"
}

make_deb() {
	cp "$tarball" "$work/domus_$version.orig.tar.gz"
	cp -r "$tree/packaging/debian" "$tree/debian"
	changelog >"$tree/debian/changelog"
	(cd "$tree" && dpkg-buildpackage --no-sign --no-pre-clean --check-builddeps --build=full)
	mkdir "$work/out"
	mv "$work"/domus*_* "$work/out"
	(cd "$work/out" && apt-ftparchive packages . >Packages && apt-ftparchive release . >../Release && mv ../Release .)
	publish deb
}

make_rpm() {
	set --
	# On Debian rpm's database is empty, and deps.sh has installed what the build needs.
	[ ! -e /etc/debian_version ] || set -- --nodeps --dbpath "$work/db"
	rpmbuild -ta "$@" --define "_topdir $work" "$tarball"
	mkdir "$work/out"
	mv "$work"/RPMS/*/*.rpm "$work"/SRPMS/*.rpm "$work/out"
	publish rpm
}

case $#:${1:-} in
2:dist | 2:deb | 2:rpm) ;;
*)
	echo "usage: build.sh dist|deb|rpm BUILD" >&2
	exit 2
	;;
esac
mkdir -p "$2"
build=$(realpath "$2")
find_version
work=$(mktemp -d "$build/packing.XXXXXX")
trap 'rm -rf "$work"' EXIT
trap 'exit 1' HUP INT TERM
tree=$work/domus-$version
tarball=$build/dist/domus-$version.tar.gz
make_dist
case $1 in
dist) echo "$tarball" ;;
deb) make_deb ;;
rpm) make_rpm ;;
esac
