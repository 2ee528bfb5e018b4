# Keeps the copy of a private file on an encrypted or memory-backed file system. It is a part of keep-copy.sh.

# c3x_enter_copy_location
# Changes from the directory of the original into the one that receives the content of $c3x_copy_file.
c3x_enter_copy_location() {
  if [ "$c3x_copy_private" = no ]; then cd -P "$c3x_copy_store" || return
  elif c3x_is_encrypted_directory; then c3x_enter_local_store
  elif [ "$(c3x_exec_stat %d "$c3x_copy_store/")" = "$c3x_copy_device" ] || ! c3x_is_confining_file_system; then
    cd -P "$c3x_copy_store" || return
  else c3x_climb_file_system; c3x_enter_local_store; fi
}

# c3x_is_encrypted_directory
# Succeeds if fscrypt encrypts the working directory, which need not apply to the rest of its file system.
c3x_is_encrypted_directory() { case $(lsattr -d .) in *E*) ;; *) return 1 ;; esac; }

# c3x_is_confining_file_system
# Succeeds if the original is encrypted or in memory. The numbers are those of tmpfs, ramfs, eCryptfs and FUSE in statfs(2).
# FUSE counts because it does not reveal whether it encrypts.
c3x_is_confining_file_system() {
  case $(stat -f -c %t "$c3x_copy_source") in 1021994 | 858458f6 | f15f | 65735546) return 0 ;; esac
  c3x_copy_volume=$(df -P . | { read -r c3x_x; read -r c3x_x c3x_n; echo "$c3x_x"; })
  case $c3x_copy_volume in
    /dev/*) c3x_x=$(readlink -f "$c3x_copy_volume"); c3x_is_confining_device "/sys/class/block/${c3x_x##*/}" ;;
    *) case $(zfs get -H -o value encryption "$c3x_copy_volume") in aes*) ;; *) return 1 ;; esac ;;
  esac
}

# c3x_is_confining_device DIRECTORY
# Succeeds if the block device with this directory in /sys, or one below it, uses dm-crypt or is in memory.
c3x_is_confining_device() {
  case ${1##*/} in ram* | zram*) return 0 ;; esac
  if [ -f "$1/dm/uuid" ] && read -r c3x_x <"$1/dm/uuid"; then case $c3x_x in CRYPT-*) return 0 ;; esac; fi
  for c3x_x in "$1"/slaves/*; do
    if [ -d "$c3x_x" ] && c3x_is_confining_device "$c3x_x"; then return 0; fi
  done
  return 1
}

# c3x_climb_file_system
# Changes into the outermost writable ancestor on the original's file system. There, the copy is least in the way of other programs.
c3x_climb_file_system() {
  c3x_copy_top=.
  for c3x_x in $c3x_ancestors; do
    [ "$(c3x_exec_stat %d "$c3x_x")" = "$c3x_copy_device" ] || break
    [ ! -w "$c3x_x" ] || c3x_copy_top=$c3x_x
  done
  cd -P "$c3x_copy_top" || return
}

# c3x_enter_local_store
# Changes into a private directory below the working directory, and makes $c3x_copy_file a link to its future content.
c3x_enter_local_store() {
  c3x_copy_place=$PWD
  [ "$(c3x_exec_stat %d .)" = "$c3x_copy_device" ] || return
  for c3x_x in ./.conn3x-copies.??????; do
    [ -L "$c3x_x" ] || ! (cd -P "$c3x_x" && c3x_is_private_cwd) || break
    c3x_x=
  done
  [ -n "$c3x_x" ] || c3x_x=$(mktemp -d ./.conn3x-copies.XXXXXX) || return
  # Another user may have replaced the directory in the meantime.
  cd -P "$c3x_x" && [ "$PWD" = "${c3x_copy_place%/}/${c3x_x#./}" ] && c3x_is_private_cwd || return
  ln -sf "$PWD/${c3x_copy_file##*/}" "$c3x_copy_file"
}
