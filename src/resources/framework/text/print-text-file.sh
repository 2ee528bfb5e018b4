# Reads a file whose path is computed on the host, such as a file in a user's home directory. Requires c3x_section and
# c3x_inspect_path.

# c3x_print_text_file PATH FOLLOW [SECTION]
# Prints the metadata of the file at the absolute PATH, and its content if it is no larger than $c3x_text_limit bytes.
# FOLLOW is "y" to follow a symlink at PATH, or "n". SECTION names the output section and defaults to "text".
c3x_print_text_file() {
  c3x_follow=$2 c3x_hashes=n c3x_print_up_to=$c3x_text_limit
  c3x_section "${3:-text}"
  c3x_inspect_path "$1"
  c3x_print_up_to=
}
