#!/bin/sh
# Answers one HTTP request on standard input, and appends its headers to /srv/planted/requests. It serves and stores the
# files in /srv/planted/www, also as a proxy, and serves the Git repositories there to clients that log in.
cr=$(printf '\r')
read -r method target _
case $target in http://*) target=/${target#http://*/} ;; esac
length=0 authorization=
while IFS= read -r header && header=${header%"$cr"} && [ -n "$header" ]; do
  printf '%s\n' "$header" >>/srv/planted/requests
  case $header in
  [Cc]ontent-[Ll]ength:*) length=${header#*: } ;;
  [Cc]ontent-[Tt]ype:*) type=${header#*: } ;;
  Authorization:*) authorization=$header ;;
  esac
done
path=${target%%\?*}
file=/srv/planted/www$path
case $method:$path in
*:*.git/*)
  if [ -z "$authorization" ]; then
    printf 'HTTP/1.0 401 Unauthorized\r\nWWW-Authenticate: Basic realm="git"\r\n\r\n'
    exit
  fi
  printf 'HTTP/1.0 200 OK\r\n'
  GIT_PROJECT_ROOT=/srv/planted/www GIT_HTTP_EXPORT_ALL=1 PATH_INFO=$path QUERY_STRING=${target#*\?} \
    REQUEST_METHOD=$method CONTENT_LENGTH=$length CONTENT_TYPE=${type-} git http-backend
  ;;
PUT:*) head -c "$length" >"$file" && printf 'HTTP/1.0 204 No Content\r\n\r\n' ;;
DELETE:*) rm -f "$file" && printf 'HTTP/1.0 204 No Content\r\n\r\n' ;;
*)
  if [ -f "$file" ]; then printf 'HTTP/1.0 200 OK\r\n\r\n' && cat "$file"; else printf 'HTTP/1.0 404 Not Found\r\n\r\n'; fi
  ;;
esac
