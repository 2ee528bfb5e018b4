# Replaces the managed file with a hard link to the victim, as if fs.protected_hardlinks were off.
rm -f "$1"
ln "$2" "$1"
