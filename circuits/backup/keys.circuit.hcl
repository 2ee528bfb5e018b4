# The scripts that rotate the password. Each backup has its own key, labelled with its host name and its unit, so that
# backups in one repository can rotate at different times.
locals {
  password_file = "${local.directory}/password"

  # This file exists while a rotation is unfinished. It lists the keys that the previous password opened.
  rotation_file = "${local.directory}/old-keys"

  key_functions = <<-EOT
    host=$(uname -n)
    restic_with() { file=$1; shift; ${local.restic} --password-file "$file" "$@"; }
    with_new_password() { printf %s "$PASSWORD" | "$@"; }
    opens_repository() { restic_with "$1" --no-lock cat config >/dev/null 2>&1; }
    is_wrong_password() { [ ! -s "$1" ] || restic_with "$1" --no-lock cat config 2>&1 | grep -q 'wrong password'; }

    # Prints "ID IS_CURRENT HOST USER" for each key. The second argument is the ID of the key to try first.
    list_keys() {
      restic_with "$1" --no-lock --key-hint "$${2-}" key list --json | tr '{' '\n' |
        sed -n 's/^"current":\([a-z]*\),"id":"\([0-9a-f]*\)","userName":"\([^"]*\)","hostName":"\([^"]*\)".*/\2 \1 \4 \3/p' | grep .
    }

    # The password must open the repository. An error ends the script, because "no" would leave an old key valid.
    opens_key() {
      listed=$(list_keys "$1" "$2") || exit "$${on_error-1}"
      echo "$listed" | grep -q "^$2 true "
    }
    select_own() { awk -v host="$host" '$3 == host && $4 == "${local.unit}" { print $1 }'; }
  EOT

  has_key = <<-EOT
    ${local.key_functions}
    ! with_new_password cmp -s - ${local.password_file} || exit 0
    for id in $(with_new_password list_keys /dev/stdin 2>/dev/null | select_own); do
      ! with_new_password opens_key /dev/stdin "$id" || exit 0
    done
    exit 1
  EOT

  add_key = <<-EOT
    ${local.key_functions}
    umask 077
    access=/dev/stdin old=
    if opens_repository ${local.password_file}; then
      access=${local.password_file}
    elif ! with_new_password opens_repository /dev/stdin && ! with_new_password restic_with /dev/stdin init; then
      with_new_password restic_with /dev/stdin --no-lock cat config >/dev/null
      echo "The repository is unreachable, or neither the new password nor the one on the host opens it. On a rebuilt host, first apply the password that the backups have." >&2
      exit 1
    fi

    keys=$(with_new_password list_keys "$access") || exit
    if [ "$(echo "$keys" | wc -l)" -ge 20 ]; then
      echo "The repository has 20 keys, and restic would not try another one. Remove unused keys with \"${local.unit} key remove\"." >&2
      exit 1
    fi
    if [ -e ${local.password_file} ]; then
      [ "$access" = /dev/stdin ] && is_wrong_password ${local.password_file} && keys=
      for id in $(echo "$keys" | cut -d' ' -f1); do
        ! opens_key ${local.password_file} "$id" || old="$old $id"
      done
      echo "$old" >>${local.rotation_file}
    fi
    add() { with_new_password restic_with "$access" key add --host "$host" --user ${local.unit} --new-password-file /dev/fd/3; } 3<&0
    with_new_password add
  EOT

  # Sets $old to the keys that can be removed, and $kept to a description of those that other backups may still need. A backup
  # without a key of its own may need any of them. Such backups are found by their snapshots, or by their wrapper on this host.
  find_old_keys = <<-EOT
    ${local.key_functions}
    [ -e ${local.rotation_file} ] || exit 0
    keys=$(list_keys ${local.password_file}) && snapshots=$(${local.restic} --no-lock snapshots --json) || exit "$on_error"
    old= kept=
    for id in $(echo "$keys" | cut -d' ' -f1); do
      { echo "$keys" | select_own; cat ${local.rotation_file}; } | grep -qwF "$id" || continue
      ! opens_key ${local.password_file} "$id" || continue
      owner=$(echo "$keys" | awk -v id="$id" '$1 == id && $4 ~ /^restic-/ { print $3 " (" $4 ")" }')
      case $owner in '' | "$host (${local.unit})") old="$old $id" ;; *) kept="$kept key $id of $owner." ;; esac
    done
    users=$([ -z "$old" ] || {
      echo "$keys" | sed 's/^/key /'
      grep -slxF "$(grep '^export RESTIC_REPOSITORY=' ${local.restic})" /usr/local/sbin/restic-* | sed 's|.*/|wrapper |'
      printf '%s\n' "$snapshots" | awk '{ gsub(/[{]"time"/, "\n"); print }'
    } | awk -v host="$host" -v old="$old " '
      { user = "" }
      $1 == "key" && !index(old, " " $2 " ") { has_key[$4 " (" $5 ")"] = has_key[$4] = 1 }
      $1 == "wrapper" { user = host " (" $2 ")" }
      $1 != "key" && match($0, /"hostname":"[^"]*/) {
        user = substr($0, RSTART + 12, RLENGTH - 12)
        if (match($0, /"tags":[[]("[^"]*",)*"restic-[^"]*/)) { tag = substr($0, RSTART, RLENGTH); sub(/.*"/, "", tag); user = user " (" tag ")" }
      }
      user != "" && user != host && !has_key[user] { print user }' | sort -u | paste -s -d, -)
    [ -z "$users" ] || kept="$kept key$old, used by $users." old=
  EOT

  # In a plan, the host still has the previous password.
  has_no_old_keys = <<-EOT
    on_error=1
    printf %s "$PASSWORD" | cmp -s - ${local.password_file} || exit 1
    ${local.find_old_keys}
    [ -z "$old" ] && [ -n "$kept" ]
  EOT

  # Only the new password is in use by now, and restic refuses to remove the key that opened the repository. A removal
  # needs an exclusive lock, which another host may hold for a moment.
  remove_old_keys = <<-EOT
    on_error=1
    ${local.find_old_keys}
    ${local.restic} unlock
    for id in $old; do
      for attempt in 1 2 3 4 5; do
        ${local.restic} key remove "$id" && continue 2
        sleep "$attempt"
      done
      echo "The new password is in use, but the old one still opens the repository. If a backup is running, apply again later. On append-only storage, run \"restic key remove $id\" with credentials that may delete." >&2
      exit 1
    done
    [ -n "$kept" ] || rm ${local.rotation_file}
  EOT
}
