# Moves the submodules of the checkout in the working directory to their recorded commits. Needs prepare-switch.sh,
# fetch-commit.sh and the variables $discard, $depth and $previous (the previous commit of the checkout).
#
# "git submodule update" is used only to clone new submodules. In an existing submodule it would overwrite ignored
# files and abandon local commits, and with --recursive it would use URLs and directories before they can be checked.

# c3x_keep_commits GIT_DIR PATH
# Ends the script if moving the submodule at PATH to $commit would lose a local commit, unless $discard is set.
c3x_keep_commits() {
  # shellcheck disable=SC2086 # The variable is unquoted so that an empty value does not become an argument.
  [ -z "$discard" ] &&
    lost=$(git --git-dir="$1" --work-tree=. log -1 --oneline --ignore-missing HEAD --not --remotes --tags --branches --glob='refs/conn3x/*' "$commit" $recorded --) && [ -n "$lost" ] &&
    c3x_fail "$lost" "This commit was made on the host in the submodule $2 and would be lost. Push it, or set local_changes = \"discard\"."
}

# c3x_keep_commits_of_unused
# Protects the local commits of the submodule at $path, which is not checked out. A moved or deinitialised submodule
# still has a repository in .git/modules, which git will reuse.
c3x_keep_commits_of_unused() {
  git config -f .gitmodules --name-only --get-regexp '^submodule\..*\.path$' | while IFS= read -r key; do
    [ "$(git config -f .gitmodules "$key")" = "$path" ] || continue
    key=${key#submodule.}
    kept=$(git rev-parse --git-path "modules/${key%.path}") || exit
    [ ! -d "$kept" ] || { c3x_require_trusted_repository "$kept" || exit; c3x_keep_commits "$kept" "$PWD/$path"; } || :
  done
}

# c3x_switch_submodule COMMIT
# Checks out COMMIT in the submodule that is the working directory, fetching it first if necessary. $current is the
# commit that is checked out now.
c3x_switch_submodule() {
  [ "$current" = "$1" ] || c3x_keep_commits .git "$PWD"
  c3x_has_commit || { c3x_require_trusted_url origin && git fetch -q --no-recurse-submodules ${depth:+"--depth=$depth"} origin; } || exit
  c3x_has_commit || git fetch -q --no-recurse-submodules ${depth:+"--depth=$depth"} origin "$1" || exit
  c3x_prepare_switch "$1" "$discard"
  [ "$current" = "$1" ] && [ -z "$overwrite" ] || c3x_switch "$1" --detach || exit
}

# c3x_update_submodules PREVIOUS
# Updates the submodules recursively. PREVIOUS is the commit that the parent repository was on before, and may be
# empty. GIT_PROTOCOL_FROM_USER=0 restricts URL protocols in the same way as "git submodule update" (git(1)).
c3x_update_submodules() (
  [ -f .gitmodules ] || exit 0
  export GIT_PROTOCOL_FROM_USER=0
  c3x_require_trusted_checkout . && git submodule -q init && git submodule -q sync && submodules=$(c3x_submodules) || exit
  git config -z --get-regexp '^submodule\..*\.url$' | tr '\n\000' '\001\n' | cut -d "$(printf '\001')" -f 2- |
    while IFS= read -r url; do c3x_require_trusted_url "$url" || exit; done || exit
  [ -z "$submodules" ] || printf '%s\n' "$submodules" | while IFS= read -r line; do (
    commit=${line%% *} path=${line#* } current=
    recorded=$([ -z "$1" ] || git rev-parse -q --verify "$1:$path")
    if [ -e "./$path/.git" ]; then
      cd -P -- "./$path" && current=$(git rev-parse --verify HEAD) || exit
      c3x_switch_submodule "$commit"
    else
      [ -z "$(ls -A "./$path" 2>/dev/null)" ] ||
        c3x_fail "The untracked files in $PWD/$path would be overwritten by a submodule. Move or delete them, then apply again."
      c3x_keep_commits_of_unused || exit
      git submodule -q update --init --checkout ${depth:+--depth "$depth"} -- ":(literal)$path" && cd -P -- "./$path" || exit
    fi
    git update-ref refs/conn3x/applied "$commit" && c3x_update_submodules "$current"
  ) </dev/null || exit; done
)

c3x_update_submodules "$previous"
