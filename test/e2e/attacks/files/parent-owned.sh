# Replaces the parent directory with a link to a world-writable directory that a third user owns.
mv "${1%/*}" "${1%/*}.away"
ln -s /home/third/open "${1%/*}"
