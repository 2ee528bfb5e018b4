# Locates the copies of content that Conn3x did not write. docs/reference/formats.md describes the store.
# Needs private-directories.sh.

# c3x_find_copy_stores
# Sets $c3x_private_dirs to the effective user's stores. The one for root may not exist yet. No path contains a space.
c3x_find_copy_stores() { c3x_find_private_dirs copies; }

# c3x_is_private_cwd
# Succeeds if the working directory belongs to the effective user, and no other user has access to it.
c3x_is_private_cwd() { [ -O . ] && [ -n "$(find . -prune \( -perm 700 -o -perm 2700 \))" ]; }

# c3x_enter_copy FILE
# Changes into the directory that holds the content of the copy FILE, which is STORE/ID. The content is then ./ID.
# Another user may be able to replace a directory outside the store, so it fails unless that directory is still private.
c3x_enter_copy() {
  [ -L "$1" ] || { cd -P -- "${1%/*}" || return; return 0; }
  c3x_copy_target=$(readlink "$1") && cd -P -- "${c3x_copy_target%/*}" 2>/dev/null || return
  c3x_is_private_cwd
}

# c3x_print_copy FILE
# Prints the content of the copy FILE, which is STORE/ID. Fails if the content is gone, as after a reboot for a copy in memory.
c3x_print_copy() ( c3x_enter_copy "$1" && [ -f "./${1##*/}" ] && exec cat "./${1##*/}" )
