# Copies a file with all its attributes. Files are accessed by path, so this is safe only in system directories.
# Needs print-xattrs.sh.

# c3x_list_attributes FILE
# Prints the mode, owner, group, ACL and extended attributes of FILE. The last two are omitted if getfacl or getfattr
# is not installed. Always succeeds.
c3x_list_attributes() {
  stat -Lc '%a %u %g' -- "$1" || :
  getfacl -cpnE -- "$1" || :
  c3x_print_xattrs "$1"
} 2>/dev/null

# c3x_clone_file FROM TO
# Like "cp -p", but also copies the ACL and the extended attributes. It fails with a message if the attributes of the copy differ.
c3x_clone_file() {
  cp -p -- "$1" "$2" || return
  cp --attributes-only --preserve=xattr -- "$1" "$2" 2>/dev/null ||
    { echo "# file: $2"; c3x_print_xattrs "$1" -; } | setfattr --restore=- 2>/dev/null || :
  getfacl -cpnE -- "$1" 2>/dev/null | setfacl --set-file=- -- "$2" 2>/dev/null || :
  [ "$(c3x_list_attributes "$1")" = "$(c3x_list_attributes "$2")" ] ||
    { echo "$1 was not changed, because its mode, owner, ACL or extended attributes cannot be preserved" >&2; return 1; }
}
