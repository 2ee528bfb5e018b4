# Replaces the managed file with a hard link to a root-owned symbolic link that points to the victim.
rm -f "$1"
ln -P "$2.link" "$1"
