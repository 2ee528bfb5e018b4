# Runs crontab(1) for a user.

# c3x_crontab USER ARGUMENT
# Runs crontab with ARGUMENT on the crontab of USER, and returns its status. Only root may pass -u, even for its own crontab.
c3x_crontab() {
  if ! [ -O / ] && [ "$1" = "$(id -un)" ]; then crontab "$2"; else crontab -u "$1" "$2"; fi
}
