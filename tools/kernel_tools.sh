#!/bin/sh
# Unpack the real network tools that tests/kernel runs in its guest. Nothing is installed, so no daemon starts and root is not needed.
# Needs Debian 12 with an up-to-date package list.
#
# usage: kernel_tools.sh DIRECTORY
set -eu

packages='bridge-utils ethtool iproute2 iptables iputils-arping iputils-ping iputils-tracepath kmod nftables conntrack
    openvswitch-common openvswitch-switch procps python3 tcpdump'

mkdir -p "$(dirname "$1")"
work=$(mktemp -d "$1.XXXXXX")
trap 'rm -rf "$work"' EXIT

# The packages themselves, and whatever they need that this machine lacks.
# shellcheck disable=SC2086
lacking=$(apt-get --simulate --no-install-recommends install $packages | awk '$1 == "Inst" && $3 !~ /^\[/ { print $2 }')
# shellcheck disable=SC2086
(cd "$work" && apt-get -qq -o APT::Sandbox::User="$(id -un)" download $packages $lacking)

# The guest lays only /usr over this machine's, so everything must end up there.
for directory in bin sbin lib; do
    mkdir -p "$work/root/usr/$directory"
    ln -s "usr/$directory" "$work/root/$directory"
done
for package in "$work"/*.deb; do
    dpkg-deb --fsys-tarfile "$package" | tar -x --keep-directory-symlink -C "$work/root"
done
rm -rf "$1"
mv "$work/root" "$1"
touch "$1"
