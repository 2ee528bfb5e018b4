# Hashes large files, and avoids hashing an unchanged one twice in a run. Needs safety-checks.sh. The session sets the
# variables below and parses the reports (see large-file-hashes.ts). Without them, every call reads the file.
#   c3x_hash_token    The token that authenticates a report.
#   c3x_known_hashes  Entries of the form ",VERSION=HASH".

# c3x_print_version
# Prints the device, inode, size, modification time and change time of the file on standard input, with the last one
# after a "/". Every write sets the change time, and only root can forge it. Fails on systems other than Linux.
c3x_print_version() { stat -Lc '%d:%i:%s:%y/%z' /proc/self/fd/0 2>/dev/null; }

# c3x_read_hash
# Sets $c3x_hash to the SHA-256 of the file on standard input. openssl uses the processor's SHA instructions, which
# makes it several times faster than a sha256sum that is built without it. It starts too slowly for small files.
c3x_read_hash() {
  if openssl dgst -sha256 -r </dev/null >/dev/null 2>&1; then c3x_hash=$(exec openssl dgst -sha256 -r)
  else c3x_hash=$(c3x_sha256 exec); fi || return
  c3x_hash=${c3x_hash%%[ *]*}
}

# c3x_report_hash VERSION
# Reports to the session that the file with this version has the hash $c3x_hash.
c3x_report_hash() { [ -z "${c3x_hash_token-}" ] || printf '\036%s%s=%s\036' "$c3x_hash_token" "$1" "$c3x_hash"; }

# c3x_hash_large
# Sets $c3x_hash to the SHA-256 of the file on standard input. The file is only read if its version is not known.
c3x_hash_large() {
  c3x_version=$(c3x_print_version)
  case ${c3x_known_hashes-} in
    *",$c3x_version="*)
      c3x_hash=${c3x_known_hashes#*",$c3x_version="}
      c3x_hash=${c3x_hash%%,*} ;;
    *)
      c3x_read_hash || return
      [ "$(c3x_print_version)" != "$c3x_version" ] || c3x_report_hash "$c3x_version" ;;
  esac
}
