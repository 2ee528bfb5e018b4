# Lists the fragment files that are concatenated into the destination file. Needs safe-walk.sh.

# c3x_list DIRECTORY
# Prints the names of the files in DIRECTORY in the form /NAME/NAME/, skipping subdirectories. If the directory cannot
# be read, it prints CAUSE:REASON instead, where CAUSE may be empty. The output ends with a NUL byte.
c3x_list() (
  if ! c3x_cd "$1"; then printf %s "$c3x_cause:$c3x_reason"
  elif ! [ -r . ]; then printf ':is not readable by the effective user'
  else
    printf /
    for f in *; do if [ -e "./$f" ] && ! [ -d "./$f" ]; then printf %s/ "$f"; fi; done
  fi
  printf '\0'
)
