#!/bin/sh
# A placeholder for your application. A request for /?7 stores the number 7.
if echo "INSERT INTO orders VALUES (:'number')" |
  /usr/lib/postgresql/15/bin/psql -Xq -v ON_ERROR_STOP=1 -v "number=${QUERY_STRING:-0}" >&2; then
  printf 'Content-Type: text/plain\r\n\r\nstored by %s as %s\n' "$(basename "$(cd -P .. && pwd)")" "$PGUSER"
else
  printf 'Status: 503 Service Unavailable\r\n\r\n'
fi
