#!/bin/sh
# `iptables --version` (1.8.9, nf_tables backend) makes the kernel load a module. Asking which backend is installed, the usual way to avoid
# loading the wrong one, already changes the host.
# Seen on Linux 6.1: no module is loaded before; nfnetlink is loaded afterwards.
set -eu
here=$(mktemp -d)
trap 'rm -rf "$here"' EXIT
cd "$here"
apt-get -qq -o APT::Sandbox::User=root download iptables=1.8.9-2 libxtables12 libnftnl11 libmnl0 user-mode-linux busybox-static
for package in *.deb; do dpkg-deb -x "$package" .; done

# A throwaway kernel. It loads modules through the modprobe of busybox, in a root of its own.
mkdir -p lib sbin
ln -s /usr/lib/uml/modules lib/modules
ln -s /bin/busybox sbin/modprobe
cat >init <<SHELL
#!/bin/sh
export LD_LIBRARY_PATH=$(echo "$here"/usr/lib/*-linux-gnu) PATH=/usr/sbin:/usr/bin
mount -t proc proc /proc
mount -t sysfs sysfs /sys
echo $here/modprobe >/proc/sys/kernel/modprobe
echo "before: \$(cut -d ' ' -f 1 /proc/modules | xargs)."
$here/usr/sbin/iptables-nft --version
echo "after: \$(cut -d ' ' -f 1 /proc/modules | xargs) ."
$here/bin/busybox poweroff -f
SHELL
printf '#!/bin/sh\nexec %s/bin/busybox chroot %s /sbin/modprobe "$@"\n' "$here" "$here" >modprobe
chmod +x init modprobe
setsid -w usr/bin/linux.uml mem=128M uml_dir="$here" rootfstype=hostfs ro quiet con=null con0=null,fd:1 init="$here/init" </dev/null >console 2>&1 || true
grep -E '^(before|after):' console
if ! grep -q '^before: [.]' console || ! grep -q '^after:.* nfnetlink ' console; then
  echo "it behaves differently now"
  exit 1
fi
