# Saves the files $c3x_repository_file and $c3x_repository_key, and restores them when the script exits. To keep the new files,
# the caller runs "trap c3x_finish EXIT". Sets $c3x_scratch to a temporary directory.

c3x_scratch=$(mktemp -d) || exit

# c3x_save FILE NAME
# Copies FILE, if it exists, into the temporary directory as NAME. Exits if that fails.
c3x_save() { [ ! -e "$1" ] || cp -p -- "$1" "$c3x_scratch/$2" || exit; }

# c3x_restore FILE NAME
# Restores FILE from the backup called NAME. If there is no backup, FILE did not exist before and is deleted.
c3x_restore() { if [ -e "$c3x_scratch/$2" ]; then cp -p -- "$c3x_scratch/$2" "$1"; else rm -f -- "$1"; fi; }

# c3x_finish
# Deletes the temporary directory. Also deletes the timestamp file $c3x_stamp, which forces the next package step to
# refresh the package lists.
c3x_finish() { rm -rf -- "$c3x_scratch" "$c3x_stamp"; }

# c3x_undo
# Rolls back the repository definition and its signing key, and then deletes the backups.
c3x_undo() { c3x_restore "$c3x_repository_file" definition; c3x_restore "$c3x_repository_key" key; c3x_finish; }

trap c3x_finish EXIT
c3x_save "$c3x_repository_file" definition
c3x_save "$c3x_repository_key" key
trap c3x_undo EXIT
trap 'exit 1' HUP INT TERM PIPE
