# Lists extended attributes, for preserve-attributes.sh and clone-file.sh.

# c3x_print_xattrs FILE [PATTERN]
# Prints the extended attributes of FILE whose names match PATTERN. The default pattern omits attributes that the
# system maintains, such as SELinux labels. The output is empty if getfattr(1) is not installed. Always succeeds.
c3x_print_xattrs() {
  x=$(getfattr -d -m "${2:-^(user|trusted)[.]|^security[.]capability}" -e hex -- "$1" 2>/dev/null) || :
  printf '%s\n' "${x#*
}"
}
