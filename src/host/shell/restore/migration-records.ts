/**
 * @module Writes and deletes the markers that keep a handler from restoring its files (rule C24). The scripts precede a
 * user's command in its request, so they are small, print nothing and cannot fail.
 */
import directoriesLibrary from "../private-directories.sh";
import { raw, type Script, script } from "../script.ts";

/** Runs `body` with `$store` set to the path of a handler's directory, which is empty if the user has no parent for it. */
const withStore = (store: string, body: Script): Script => script`(
${raw(directoriesLibrary)}
c3x_find_private_dirs restore
store=
for parent in $c3x_private_dirs; do store=$parent/${store}; [ ! -d "$store" ] || break; done
${body}
) </dev/null >/dev/null 2>&1 || :`;

const getMarker = (id: string): string => `kept.${id}.none.none`;

export const writeMigrationRecord = (store: string, id: string): Script =>
  withStore(
    store,
    script`umask 077
[ -n "$store" ] || store=$(mktemp -d /var/tmp/conn3x-restore.XXXXXX)/${store} || exit
mkdir -p "$store" && true >"$store"/${getMarker(id)} && sync "$store"`,
  );

export const deleteMigrationRecord = (store: string, id: string): Script =>
  withStore(
    store,
    script`[ -n "$store" ] && rm -f "$store"/${getMarker(id)} && rmdir "$store" "\${store%/*}"`,
  );
