# Replaces the managed file with a dangling link. Writing through the link would create a file as root.
rm -f "$1"
ln -s "$2.made" "$1"
