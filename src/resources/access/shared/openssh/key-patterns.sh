# Finds the paths of a user's authorized keys files with "sshd -T", which fails without root. Needs sshd-settings.sh.
# sshd is given a dummy client address (RFC 5737) so that Match Address blocks do not apply.

# c3x_read_key_patterns USER
# Sets $c3x_patterns to the value of AuthorizedKeysFile for USER, and $c3x_lax to "y" if StrictModes is off. sshd runs again for
# the next user only if its debug output lists a Match block for users or groups, or lacks the lines that would show one.
# shellcheck disable=SC2034 # The caller reads the variables.
c3x_read_key_patterns() {
  [ -z "${c3x_same_for_all-}" ] || return 0
  c3x_settings=$(sshd -T -ddd -C "user=$1,host=client.invalid,addr=192.0.2.1,laddr=192.0.2.2,lport=22" 2>&1 </dev/null |
    c3x_lower_keywords | sed -n -e 's/^authorizedkeysfile \(.*\)/<\1>/p' -e 's/^strictmodes no$/%lax/p' -e 's/^debug3: .* setting .*/%listed/p' \
      -e 's/^debug3: checking syntax for .*[Uu][Ss][Ee][Rr].*/%match/p' -e 's/^debug3: checking syntax for .*[Gg][Rr][Oo][Uu][Pp].*/%match/p')
  case $c3x_settings in *%match*) ;; '' | *%listed*) c3x_same_for_all=y ;; esac
  case $c3x_settings in *%lax*) c3x_lax=y ;; *) c3x_lax= ;; esac
  case $c3x_settings in *'<'*) c3x_patterns=${c3x_settings#*<} c3x_patterns=${c3x_patterns%>*} ;; *) c3x_patterns= ;; esac
}

# c3x_expand_key_pattern PATTERN USER UID HOME
# Sets $c3x_expanded to the absolute path for one word of AuthorizedKeysFile, and $c3x_scope to "user" or "shared". Fails for "none".
# shellcheck disable=SC2034 # The caller reads the variables.
c3x_expand_key_pattern() {
  case $1 in none) return 1 ;; /* | %h*) c3x_tokens=$1 ;; *) c3x_tokens=%h/$1 ;; esac
  c3x_expanded="" c3x_scope=shared
  while [ "${c3x_tokens#*[%]}" != "$c3x_tokens" ]; do
    c3x_expanded=$c3x_expanded${c3x_tokens%%[%]*} c3x_tokens=${c3x_tokens#*[%]}
    case $c3x_tokens in
      h*) c3x_expanded=$c3x_expanded${4%/} c3x_scope=user ;;
      u*) c3x_expanded=$c3x_expanded$2 c3x_scope=user ;;
      U*) c3x_expanded=$c3x_expanded$3 c3x_scope=user ;;
      *) c3x_expanded=$c3x_expanded% ;;
    esac
    c3x_tokens=${c3x_tokens#?}
  done
  c3x_expanded=$c3x_expanded$c3x_tokens
}
