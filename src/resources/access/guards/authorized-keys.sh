# Prints each authorized keys file of the login user as sshd would see it. The section "key-path" has the owner and mode
# of the file and its directories up to the home directory, which StrictModes checks (sshd_config(5)). The section
# "key-lines" has the content, if the user can read it. Needs inspect.sh.
# shellcheck disable=SC2154 # inspect.sh sets the variables.
c3x_section key-owner "$c3x_uid"
c3x_real_home=$(readlink -f -- "$c3x_home")
c3x_list_key_files | while IFS= read -r c3x_keys; do
  [ -f "$c3x_keys" ] || continue
  c3x_section key-path
  c3x_path=$(readlink -f -- "$c3x_keys")
  while [ -n "$c3x_path" ]; do
    stat -c '%u %a %n' -- "$c3x_path"
    [ "$c3x_path" != "$c3x_real_home" ] || break
    c3x_path=${c3x_path%/*}
  done
  c3x_section key-lines
  c3x_as_login head -c 1048576 -- "$c3x_keys" 2>/dev/null </dev/null
done
