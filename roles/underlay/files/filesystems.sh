# shellcheck shell=sh
# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
#
# underlay.filesystems: Space and inode usage of local file systems. Network file systems are skipped because they can hang.
#
# shellcheck disable=SC2086  # lists of words are split on purpose

# busybox df has no -l, so name the local file systems instead.
places=-l
text=$(df -l -P -k)
if [ -z "$text" ]; then
  places=$(while read -r device mount type rest; do
    case $type in nfs* | cifs | smb* | fuse* | ceph | gluster* | 9p | afs | autofs | gfs* | ocfs*) continue ;; esac
    case $device:$type:$mount in
      *[][*?\\]*) ;;
      /*:*:* | *:tmpfs:* | *:overlay:*) printf '%s\n' "$mount" ;;
    esac
  done </proc/mounts)
  text=$(df -P -k $places)
fi
printf '%s\n' "$text"
section inodes
df -P -i $places
