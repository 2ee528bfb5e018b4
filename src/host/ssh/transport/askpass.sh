# The SSH_ASKPASS helper for OpenSSH, which runs on the controller with the prompt in $1. It prints the password or key
# passphrase for the host selected by $CONN3X_HOP, taken from the environment. It exits with 1 if the secret is unset
# or no attempts remain.
#
# A password is supplied only once, because repeating a wrong one would count twice towards a lockout, and a second
# prompt may be for something else. A passphrase never leaves the controller, so it is supplied up to four times.
# A server cannot spoof the passphrase prompts of ssh and ssh-add, because OpenSSH 8.5 and later prefixes server
# prompts with "(user@host) ".
hop=${CONN3X_HOP:-0}
case $1 in
  "The authenticity of host "* | "Please type 'yes'"*)
    # ssh sends all prompts here, but only a person can confirm a host key.
    [ -n "$CONN3X_INTERACTIVE" ] || exit 1
    printf '%s' "$1" >/dev/tty || exit 1
    read -r reply </dev/tty || exit 1
    printf '%s\n' "$reply"
    exit ;;
  "Enter passphrase for "* | "Bad passphrase, try again"*)
    eval "secret=\$CONN3X_PASSPHRASE_$hop"
    attempts="p1 p2 p3 p4" ;;
  *)
    [ -z "$CONN3X_IN_PROXY" ] || exit 1
    eval "secret=\$CONN3X_PASSWORD_$hop"
    attempts=w ;;
esac
[ -n "$secret" ] || exit 1
for attempt in $attempts; do
  # Record each attempt by creating a marker directory next to this script. mkdir fails if the attempt was already
  # used. Ansible may log in several times, so each of its ssh processes has its own attempts.
  mkdir "$0.$attempt.$hop${CONN3X_SEVERAL_LOGINS:+.$PPID}" 2>/dev/null || continue
  printf '%s\n' "$secret"
  exit
done
exit 1
