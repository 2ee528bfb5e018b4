# Creates the repository in the working directory if necessary, points origin at $url, and detects an interrupted checkout. Needs
# trust.sh and $discard.

keys="" local_commits="" old_url="" created="" interrupted="" force=$discard

# c3x_undo
# The exit trap. It deletes the temporary signing keys. If the checkout failed before the working tree was updated, it
# also deletes a newly created .git directory or restores the previous origin URL.
c3x_undo() {
  [ -z "$keys" ] || rm -rf -- "$keys"
  if [ -n "$created" ]; then rm -rf .git; elif [ -n "$old_url" ]; then git config remote.origin.url "$old_url"; fi
}

trap c3x_undo EXIT
trap 'exit 1' HUP INT TERM PIPE
if ! [ -e .git ]; then created=y; git -c init.defaultBranch=main init -q && c3x_require_trusted_checkout . || exit; fi
if old_url=$(git config remote.origin.url); then git config remote.origin.url "$url"; else git remote add origin "$url"; fi || exit
[ "$old_url" != "$url" ] || old_url=
if [ -e .git/conn3x-switching ]; then force=--force; read -r interrupted <.git/conn3x-switching; rm -f .git/index.lock; fi
