# Hashes a large file while it is being written. The two functions form a pipeline. Needs large-file-hashes.sh.

# c3x_copy_in_parts
# Copies standard input to descriptor 4, and prints an empty line after each part of 8 MiB. Only GNU dd is relied on to stop without
# discarding buffered input, so any other host copies the input as one part.
c3x_copy_in_parts() {
  case $(exec dd --version 2>/dev/null </dev/null) in 'dd (coreutils)'*)
    while :; do
      c3x_copied=$(LC_ALL=C exec dd bs=128k count=64 iflag=fullblock 2>&1 >&4) || { printf '%s\n' "$c3x_copied" | sed '/^[0-9]/d' >&2; return 1; }
      # The statistics start with the numbers of whole and partial blocks.
      case $c3x_copied in 64+0*) echo ;; *) break ;; esac
    done ;;
  esac
  cat >&4 && echo
}

# c3x_hash_parts FILE
# Reads FILE up to its current end for each line on standard input, and then prints the SHA-256 of everything that it has read.
c3x_hash_parts() {
  while read -r _; do cat <&5; done 5<"$1" | { c3x_read_hash && echo "$c3x_hash"; }
}
