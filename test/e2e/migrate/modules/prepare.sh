#!/bin/sh
# Creates the objects that site.yml edits or removes.
set -e
apt-get install -qq -y --no-install-recommends python3 python3-apt >/dev/null
echo theirs >/srv/existing
touch /srv/linked
mkdir -p /srv/removed/below
printf '#a=1\na=2\nMatch one\nbare\nkey  old\nx.*\nxy\nMatch two\n' >/srv/edited
mkdir /srv/found /srv/found-target
ln -s found-target /srv/found-link
echo original >/srv/found/packed
tar -C /srv/found --mtime=@0 -cf /srv/one.tar packed
echo edited >/srv/found/packed
ln -s edited /srv/edited-link
printf 'a 1\nstart here\nb 2\nc 3\n' >/srv/replaced
printf '#Ansible: old job\n1 * * * * false\n@daily theirs\n' | crontab -u plain -
