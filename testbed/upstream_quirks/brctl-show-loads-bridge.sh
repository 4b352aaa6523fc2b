#!/bin/sh
# `brctl show` (bridge-utils 1.7.1) on a host without bridges prints nothing, and makes the kernel load the bridge module. It finds no
# bridge in sysfs, and falls back to an ioctl that loads the module on demand.
# Seen on Linux 6.1: no module is loaded before; bridge, stp, llc and ipv6 are loaded afterwards.
set -eu
here=$(mktemp -d)
trap 'rm -rf "$here"' EXIT
cd "$here"
apt-get -qq -o APT::Sandbox::User=root download bridge-utils=1.7.1-1 user-mode-linux busybox-static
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
$here/sbin/brctl show
echo "after: \$(cut -d ' ' -f 1 /proc/modules | xargs) ."
$here/bin/busybox poweroff -f
SHELL
printf '#!/bin/sh\nexec %s/bin/busybox chroot %s /sbin/modprobe "$@"\n' "$here" "$here" >modprobe
chmod +x init modprobe
setsid -w usr/bin/linux.uml mem=128M uml_dir="$here" rootfstype=hostfs ro quiet con=null con0=null,fd:1 init="$here/init" </dev/null >console 2>&1 || true
grep -E '^(before|after):' console
if ! grep -q '^before: [.]' console || ! grep -q '^after:.* bridge ' console; then
  echo "it behaves differently now"
  exit 1
fi
