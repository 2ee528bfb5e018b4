# Helpers that print files and other host data as named output sections, which the controller parses. They use only
# shell builtins. Requires programs.sh, and c3x_section from query-output-sections.ts.

# c3x_show_as NAME FILE
# Prints FILE as the section NAME, or nothing if FILE is not a readable regular file. It follows symbolic links and adds
# a final newline if one is missing. Use it only for kernel files and root-owned files that Conn3x does not rewrite.
c3x_show_as() {
  [ -f "$2" ] && [ -r "$2" ] || return 0
  c3x_section "$1"
  while IFS= read -r c3x_line || [ -n "$c3x_line" ]; do printf '%s\n' "$c3x_line"; done <"$2"
}

# c3x_show FILE...
# Prints each readable file in its own output section, which is named after the file's path.
c3x_show() { for c3x_shown do c3x_show_as "$c3x_shown" "$c3x_shown"; done; }

# c3x_programs PROGRAM...
# Reports which of the programs are installed, by printing the section header "program NAME" for each. Always succeeds.
c3x_programs() { for c3x_program do ! c3x_has "$c3x_program" || c3x_section "program $c3x_program"; done; }
