# Runs crontab(1) for a user.

# c3x_crontab USER ARGUMENT
# Runs crontab with ARGUMENT for USER, and returns its exit status. Non-root users omit -u for their own crontab,
# because only root may use that option.
c3x_crontab() {
  if ! [ -O / ] && [ "$1" = "$(id -un)" ]; then crontab "$2"; else crontab -u "$1" "$2"; fi
}
