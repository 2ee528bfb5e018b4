# The SSH_ASKPASS program for OpenSSH. It runs on the controller, and $1 is the prompt. It prints the passphrase or the password of
# hop number $CONN3X_HOP from the environment. It exits with 1 if there is none, or if all attempts are used up.
#
# A password is given once. A wrong one would count twice towards a lockout, and it is not the response to a second prompt.
# A passphrase never reaches a host, so it is given four times, which still ends an endless loop. Its prompts are those of ssh and
# ssh-add. A host cannot imitate them, because its prompts begin with "(user@host) " since OpenSSH 8.5.
hop=${CONN3X_HOP:-0}
case $1 in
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
  # A directory beside this program marks the attempt as used.
  mkdir "$0.$attempt.$hop" 2>/dev/null || continue
  printf '%s\n' "$secret"
  exit
done
exit 1
