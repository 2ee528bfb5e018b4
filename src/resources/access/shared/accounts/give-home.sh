# Gives the working directory to a user as a home.

# c3x_give_home UID:GID
# Copies the missing entries of /etc/skel, and then changes the directory's owner. Its mode and its other entries stay as
# they are. A directory that root no longer owns has been given to someone already.
c3x_give_home() {
  [ "$(stat -c %u .)" = 0 ] || return 0
  for c3x_source in /etc/skel/* /etc/skel/.[!.]* /etc/skel/..?*; do
    c3x_copy=./${c3x_source##*/}
    if [ ! -e "$c3x_source" ] || [ -e "$c3x_copy" ] || [ -L "$c3x_copy" ]; then continue; fi
    cp -RP "$c3x_source" . && find "$c3x_copy" -depth -exec chown -h "$1" {} + || return
  done
  chown "$1" .
}
