# SPDX-License-Identifier: Apache-2.0
# "make dist" writes the version; "rpmbuild -ta" takes that tarball. The names of packages are Fedora's.
Name: domus
Version: 0
Release: 1%{?dist}
Summary: Cluster manager for virtual machines: command line
License: Apache-2.0
Source0: domus-%{version}.tar.gz
ExclusiveArch: x86_64
BuildRequires: gcc >= 16
BuildRequires: make bison flex scdoc
BuildRequires: corosynclib-devel pacemaker-libs-devel
BuildRequires: pkgconfig(devmapper) pkgconfig(expat) pkgconfig(glib-2.0) pkgconfig(jansson)
BuildRequires: pkgconfig(libcrypt) pkgconfig(libiscsi) pkgconfig(libosinfo-1.0) pkgconfig(libqb)
BuildRequires: pkgconfig(libarchive) pkgconfig(libssl) pkgconfig(libxml-2.0) pkgconfig(sqlite3)
BuildRequires: pam-devel wslay-devel pkgconfig(libcurl) pkgconfig(libmicrohttpd) pkgconfig(liboath) pkgconfig(libzstd)
# Fedora has no React and no xterm.js: set NODE_LIBS, as docs/console.md says.
BuildRequires: /usr/bin/esbuild novnc python3
Requires: libarchive
Recommends: openssh-clients

%description
Domus keeps virtual machines running on a cluster of 2 to 16 hosts.
This package holds the command line and the manuals.

%package agent
Summary: Cluster manager for virtual machines: a host's agent
Requires: domus = %{version}-%{release}
Requires: bubblewrap corosync curl iproute iproute-tc kmod procps-ng qemu-img qemu-system-x86-core
Requires: e2fsprogs util-linux xorriso xz zstd
Requires(post): systemd
Recommends: fence-agents-ipmilan lvm2 nfs-utils swtpm

%description agent
Install this package on each host of a cluster, and then run "domus setup".

%package web
Summary: Cluster manager for virtual machines: HTTPS server
Requires: domus-agent = %{version}-%{release}
Requires: pam
Requires(post): systemd domus-agent
Requires(preun): domus-agent

%description web
Install this package on each host. It opens no port before you run "domus web on".

%package resource-agents
Summary: Cluster manager for virtual machines: OCF resource agents
BuildArch: noarch
Requires: domus-agent = %{version}-%{release}
Requires: pacemaker-cli

%description resource-agents
With these resource agents, Pacemaker decides where the guests run.

%prep
%setup -q

%build
%set_build_flags
%make_build product NO_XEN=1

%install
%make_install NO_XEN=1 PREFIX=%{_prefix} ZSHDIR=%{_datadir}/zsh/site-functions
install -D -m 0644 packaging/rpm/domus.pam %{buildroot}%{_sysconfdir}/pam.d/domus

%pre agent
# The installed hook runs here, and an older one does not know this word.
if [ "$1" -gt 1 ]; then
	%{_datadir}/domus/package-hook updating 2>/dev/null || :
fi

%post agent
systemd-sysusers domus-agent.conf
%{_datadir}/domus/package-hook installed

%preun agent
if [ "$1" = 0 ]; then
	%{_datadir}/domus/package-hook remove || exit 1
	systemctl -q disable domus-agentd domus-node-shutdown || :
fi

%post web
systemd-sysusers domus-web.conf
%{_datadir}/domus/package-hook web-installed

%preun web
if [ "$1" = 0 ]; then
	%{_datadir}/domus/package-hook web-remove
fi

%files
%license LICENSE
%doc README.md docs
%{_datadir}/doc/domus/examples
%{_bindir}/domus
%{_bindir}/domus-https
%{_bindir}/domus-import
%{_datadir}/bash-completion/completions/domus
%{_datadir}/zsh/site-functions/_domus
%{_mandir}/*/domus*

%files agent
%{_bindir}/domus-*
%exclude %{_bindir}/domus-https
%exclude %{_bindir}/domus-import
%{_prefix}/sbin/*
%{_prefix}/lib/systemd/system/*
%{_prefix}/lib/sysusers.d/*
%{_datadir}/domus
%exclude %{_datadir}/domus/monitoring
%exclude %{_prefix}/sbin/domus-webd
%exclude %{_prefix}/lib/systemd/system/domus-webd.service
%exclude %{_prefix}/lib/sysusers.d/domus-web.conf

%files web
%config(noreplace) %{_sysconfdir}/pam.d/domus
%{_datadir}/domus/monitoring
%{_prefix}/sbin/domus-webd
%{_prefix}/lib/systemd/system/domus-webd.service
%{_prefix}/lib/sysusers.d/domus-web.conf

%files resource-agents
%{_prefix}/lib/ocf/resource.d/domus
%{_mandir}/*/ocf_*
