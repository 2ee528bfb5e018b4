# Gives a new object the SELinux label that restorecon(8) would give it, or the label of the object that it replaces.
#
# The kernel derives a new label from the parent directory, and a rename keeps it. restorecon needs the final path, which other
# users could redirect, so the label is found with matchpathcon(8) and set through a relative name or a descriptor.
# Needs has-selinux.sh.

# c3x_follows_policy
# Succeeds if new objects in the working directory need the policy's label. Below a customizable type, such as that of a
# container's volume, they keep the inherited label (customizable_types(5)).
c3x_follows_policy() {
  c3x_has_selinux && ! grep -qsxF "$(stat -c %C . 2>/dev/null | cut -d: -f3)" /etc/selinux/*/contexts/customizable_types
}

# c3x_check_chcon MESSAGES
# Fails and prints the messages of chcon, unless there are none or the file system has no labels.
c3x_check_chcon() {
  case $1 in '' | *'not supported'*) ;; *) printf 'the SELinux label cannot be set: %s\n' "$1" >&2; return 1 ;; esac
}

# c3x_label TYPE NAME OBJECT...
# Labels the object that is, or will be renamed to, the entry NAME of the working directory.
#   TYPE    "f", "d" or "l", as for find -type.
#   OBJECT  The last arguments of chcon. Include -h, unless it is a descriptor's path.
# matchpathcon prints "<<none>>" where the policy leaves the label to the creator, such as below /tmp.
c3x_label() {
  c3x_follows_policy || return 0
  c3x_context=$(matchpathcon -nm "$1" "${PWD%/}/${2#./}" 2>/dev/null) || return 0
  shift 2
  case $c3x_context in *:*) c3x_check_chcon "$(chcon "$c3x_context" "$@" 2>&1)" ;; esac
}

# c3x_copy_label NAME OBJECT...
# Gives an object the label of the entry NAME, which it will replace. OBJECT is the same as for c3x_label.
c3x_copy_label() {
  c3x_has_selinux && c3x_context=$(stat -c %C -- "$1" 2>/dev/null) || return 0
  shift
  c3x_check_chcon "$(chcon "$c3x_context" "$@" 2>&1)"
}

# c3x_list_tree TEST...
# Prints the entries below the working directory that pass the tests of find, except for names with a newline.
c3x_list_tree() { find . -name '*
*' -prune -o "$@" -print 2>/dev/null; }

# c3x_label_tree DIR PATH
# Labels the private directory DIR and its entries, which will be moved to PATH.
c3x_label_tree() {
  ! c3x_follows_policy || c3x_check_chcon "$({
    cd -P -- "$1" || exit
    export c3x_to="${2%/}"
    for type in f d l; do
      paths=$(c3x_list_tree -type $type | awk '{ print ENVIRON["c3x_to"] substr($0, 2) }')
      [ "$PWD" = "$c3x_to" ] || printf %s "$paths" | xargs -rd '\n' stat --printf '%n\t%C\n'
      printf %s "$paths" | xargs -rd '\n' matchpathcon -m $type
    done 2>/dev/null | awk -F '\t' '$NF ~ /:/ {
      chcon = "xargs -d \"\\n\" chcon -h " $NF; sub(/\t[^\t]*$/, "")
      if (!seen[$0]++) print "." substr($0, length(ENVIRON["c3x_to"]) + 1) | chcon
    }'
  } 2>&1)"
}
