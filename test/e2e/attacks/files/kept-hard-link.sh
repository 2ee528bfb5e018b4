# Like hard-link.sh, but root has since replaced the victim, as passwd(1) does with /etc/shadow. The link count is
# therefore 1.
rm -f "$1"
ln "$2.old" "$1"
