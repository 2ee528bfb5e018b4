# Recognises a file that is still as its package has installed it. Needs safety-checks.sh.

# c3x_is_packaged_file PATH SOURCE
# Succeeds if the database of dpkg, ucf, pacman, rpm or apk has the hash of the file at PATH, which is read from SOURCE.
# pacman only has the hashes of configuration files at hand.
c3x_is_packaged_file() {
  # A line break would split the patterns of grep.
  case $1 in *'
'*) return 1 ;; esac
  if [ -f /var/lib/dpkg/status ]; then
    c3x_x=$(exec md5sum <"$2") || return
    c3x_x=${c3x_x%% *}
    # A package may list a file in /usr/bin as one in /bin.
    grep -qsFx -e " $1 $c3x_x" -e "$c3x_x  $1" -e "$c3x_x  ${1#/}" -e "$c3x_x  ${1#/usr/}" \
      /var/lib/dpkg/status /var/lib/ucf/hashfile /var/lib/dpkg/info/*.md5sums
  elif [ -d /var/lib/pacman/local ]; then
    c3x_x=$(exec md5sum <"$2") && grep -qsFx -e "$(printf '%s\t%s' "${1#/}" "${c3x_x%% *}")" /var/lib/pacman/local/*/files
  elif [ -f /lib/apk/db/installed ]; then
    c3x_x=$(exec sha1sum <"$2") && c3x_x=$(echo "${c3x_x%% *}" | xxd -r -p | base64) || return
    awk -v sum="Z:Q1$c3x_x" '/^F:/ { folder = substr($0, 3) } /^R:/ { name = substr($0, 3) } $0 == sum { print "/" folder "/" name }' \
      /lib/apk/db/installed | grep -qFx -e "$1"
  else
    c3x_x=$(c3x_sha256 exec <"$2") && rpm -qf --qf '[%{FILEDIGESTS} %{FILENAMES}\n]' "$1" | grep -qFx -e "${c3x_x%% *} $1"
  fi
}
