# Reads a file whose path is only known on the host. Requires the section functions and c3x_inspect_path.

# c3x_print_text_file PATH FOLLOW [SECTION]
# Prints the metadata of the file at the absolute PATH, and its content if it has at most $c3x_text_limit bytes. FOLLOW is y or n,
# and applies to a symbolic link at PATH. The default SECTION is "text".
c3x_print_text_file() {
  c3x_follow=$2 c3x_hashes=n c3x_print_up_to=$c3x_text_limit
  c3x_section "${3:-text}"
  c3x_inspect_path "$1"
  c3x_print_up_to=
}
