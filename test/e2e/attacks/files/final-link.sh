# Replaces the managed file with a symbolic link to a root-owned file.
rm -f "$1"
ln -s "$2" "$1"
