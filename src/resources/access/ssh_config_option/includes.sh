# Prints the relevant lines of the files that an ssh_config file includes. Needs $keyword, the name of the option, and
# $base, the directory of relative paths.

# c3x_print_includes PATTERNS DEPTH
# Prints each file as "c3x-file PATH", a "c3x-line TEXT" for each relevant line, and "c3x-end". Nested files are printed
# in place of their Include line. A user may have chosen the paths, so only the start of a regular file is read, and
# wildcards in directory names are not expanded.
c3x_print_includes() (
  [ "$2" -lt 4 ] || exit 0
  depth=$(($2 + 1))
  set -f
  # shellcheck disable=SC2086 # The value is a list of patterns.
  set -- $1
  set +f
  for pattern do
    pattern=${pattern#\"} pattern=${pattern%\"}
    case $pattern in
      '#'*) break ;;
      /*) ;;
      \~/*) pattern=${base%/.ssh}/${pattern#??} ;;
      *) pattern=$base/$pattern ;;
    esac
    case ${pattern%/*} in *[*?[]*) continue ;; esac
    for file in $pattern; do
      if ! [ -f "$file" ] || ! [ -s "$file" ]; then continue; fi
      printf 'c3x-file %s\n' "$file" || exit
      head -c 262144 "$file" | grep -iE "^[[:space:]]*(host|match|include|$keyword)[[:space:]=]" |
        while read -r line; do
          case $line in
            [Ii][Nn][Cc][Ll][Uu][Dd][Ee][!A-Za-z]*) line=${line#???????}; c3x_print_includes "${line#*=}" "$depth" ;;
            *) printf 'c3x-line %s\n' "$line" ;;
          esac || exit
        done || exit
      echo c3x-end
    done
  done
)
