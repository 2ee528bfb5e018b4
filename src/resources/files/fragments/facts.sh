# Lists the parts of an assembled file. Needs safe-walk.sh.

# c3x_list DIRECTORY
# Prints a slash, and then the name of each entry that is not a directory, followed by a slash. If the directory cannot be read,
# it prints CAUSE:REASON instead, where CAUSE may be empty. The output ends with a NUL byte.
c3x_list() (
  if ! c3x_cd "$1"; then printf %s "$c3x_cause:$c3x_reason"
  elif ! [ -r . ]; then printf ':is not readable by the effective user'
  else
    printf /
    for f in *; do if [ -e "./$f" ] && ! [ -d "./$f" ]; then printf %s/ "$f"; fi; done
  fi
  printf '\0'
)
