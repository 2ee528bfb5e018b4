# Edits files such as /etc/passwd and /etc/group directly, for hosts that lack shadow-utils. Needs clone-file.sh.

# c3x_edit FILE NAME VALUE PROGRAM
# Filters /etc/FILE, if it exists, through the awk PROGRAM, which can use the variables "name" and "value". The value is passed
# through a pipe, because it may be a password hash. cat writes the result, because BusyBox's awk succeeds on a full disk.
# It must run under "set -e". It fails if the lock /etc/FILE+ exists, or if the file cannot be written.
c3x_edit() (
  file=/etc/$1
  [ -e "$file" ] || exit 0
  (umask 077; set -C; : >"$file+") || { echo "$file cannot be locked. If no other process is editing it, remove $file+" >&2; exit 1; }
  trap 'rm -f "$file+"' EXIT
  c3x_clone_file "$file" "$file+" || exit
  edited=$(printf '%s\n' "$3" | awk -F: -v OFS=: -v name="$2" "NR == 1 { value = \$0; next } $4" - "$file" && echo .)
  printf %s "${edited%.}" | cat >"$file+"
  sync "$file+"
  mv -f "$file+" "$file"
  trap - EXIT
)
