# Downloads a URL with curl or wget. Needs programs.sh. The caller sets $c3x_ca (a CA file, or empty), $c3x_pinned (the expected
# checksum, or empty), $c3x_proxy_login (a line for curl's config file, or empty) and $c3x_max_attempts.

# c3x_curl URL HEADERS FILE ORIGIN
# Downloads URL to FILE, and returns curl's exit status. HEADERS, in curl's config file syntax, are sent only to
# ORIGIN. If there are headers, this function follows redirects itself, because curl would leak them to other servers.
c3x_curl() {
  case $1 in https:*) c3x_protocols="=https" ;; *) c3x_protocols="=https,http,ftp" ;; esac
  c3x_url=$1 c3x_headers=$2 c3x_redirects=0
  while [ $c3x_redirects -le 20 ]; do
    c3x_url=$(printf 'url = %s\n%s\n%s\n' "$c3x_url" "${c3x_headers:-location}" "$c3x_proxy_login" |
      curl -q -K - -fsSg --proto "$c3x_protocols" --connect-timeout 30 --speed-time 60 ${c3x_ca:+--cacert "$c3x_ca"} -w '%{redirect_url}' -o "$3") || return
    case $c3x_url in '') return 0 ;; "$4"/*) ;; *) c3x_headers= ;; esac
    c3x_redirects=$((c3x_redirects + 1))
    : >"$3"
  done
  c3x_fail 'the server sent too many redirects'
}

# c3x_wget URL FILE
# Downloads URL to FILE with GNU wget, and returns its exit status. wget cannot be restricted to HTTPS, so the logged
# response headers are checked afterwards for insecure redirects.
c3x_wget() {
  c3x_log=$(printf '%s\n' "$1" | wget -nv -S -t 1 -T 60 ${c3x_ca:+--ca-certificate "$c3x_ca"} -i - -O "$2" 2>&1) ||
    { c3x_status=$?; printf '%s\n' "$c3x_log" | grep -v '^  '; return $c3x_status; }
  case $1 in https:*)
    ! printf '%s\n' "$c3x_log" | grep -Eiq '^  location:([[:space:]]|\\[trn])*(http|ftps?):' ||
      c3x_fail 'the server redirected from HTTPS to a protocol without certificate verification' ;;
  esac
}

# c3x_get_once URL HEADERS FILE ORIGIN
# Makes a single download attempt with the first available tool: curl, GNU wget or BusyBox wget.
c3x_get_once() {
  if c3x_has curl; then c3x_curl "$@"
  elif wget --version >/dev/null 2>&1; then c3x_wget "$1" "$3"
  else
    case $1 in https:*)
      [ -n "$c3x_pinned" ] || c3x_fail 'BusyBox wget may not verify certificates. Set checksum, or install curl.' ;;
    esac
    wget -q -O "$3" "$1"
  fi
}

# c3x_get URL HEADERS FILE ORIGIN
# Downloads URL to FILE, and retries unless the error is permanent. After a failure it prints the tool's output and ends the
# script with the tool's status.
c3x_get() {
  c3x_has curl || c3x_has wget || c3x_fail 'neither curl nor wget is installed. Install one in an earlier step.'
  c3x_attempt=1
  while :; do
    c3x_output=$(export LC_ALL=C; c3x_get_once "$@" 2>&1) && return
    c3x_status=$?
    case $c3x_output in *' 40'[013457] | *' 40'[013457][:\ ][!0-9a-z]* | *certificate* | *'curl: (23)'*) break ;; esac
    [ $c3x_attempt -lt "$c3x_max_attempts" ] || break
    sleep $c3x_attempt
    c3x_attempt=$((c3x_attempt + 1))
  done
  printf '%s\n' "$c3x_output" >&2
  exit "$c3x_status"
}
