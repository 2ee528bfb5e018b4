/**
 * @module Writes and deletes the markers that keep a handler from restoring its files (rule C24). The scripts precede a
 * user's command in its request, so they are small, print nothing and cannot fail.
 */
import directoriesLibrary from "../private-directories.sh";
import { raw, type Script, script } from "../script.ts";
import openLibrary from "./open-store.sh";

const runSilently = (body: Script): Script => script`(
${raw(directoriesLibrary)}
${raw(openLibrary)}
${body}
) </dev/null >/dev/null 2>&1 || :`;

const getMarker = (id: string): Script => script`"$c3x_store"/${`kept.${id}.none.none`}`;

export const writeMigrationRecord = (store: string, id: string): Script =>
  runSilently(script`c3x_open_store ${store} y && true >${getMarker(id)} && sync "$c3x_store"`);

export const deleteMigrationRecord = (store: string, id: string): Script =>
  runSilently(
    script`c3x_open_store ${store} && rm -f ${getMarker(id)} && rmdir "$c3x_store" "\${c3x_store%/*}"`,
  );
