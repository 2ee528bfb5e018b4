# Exits with an error if a symbolic link in ./tree may point outside that directory. A target with ".." after a name is
# also rejected, because that name may be another link. Needs programs.sh.

find tree -type l | while IFS= read -r link; do
  target=$(readlink "$link") || exit
  rest=$target/ directory=${link%/*}
  while :; do
    case $rest in
      ./*) ;;
      ../*) [ "$directory" != tree ] || break; directory=${directory%/*} ;;
      *) break ;;
    esac
    rest=${rest#*/}
  done
  case $rest in /* | ../* | */../*)
    c3x_fail "the archive was rejected: the link ${link#tree/} -> $target may point outside the directory, and later steps would follow it" 'Add the link to exclude, or set allow_external_links = true.' ;;
  esac
done || exit
