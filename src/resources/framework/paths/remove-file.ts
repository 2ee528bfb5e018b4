/**
 * @module Removes a file, by its name in the directory that holds it.
 */
import { raw, type Script, script } from "../../../host/shell/script.ts";
import { exitOnRefusal, goTo, walk } from "../../../host/shell/walk/go.ts";

export interface Removal {
  /** Whether a link at the path was written through: then what that leads to goes, and the link, whoever's made it, stays. */
  readonly follow: boolean;
  /** Bytes that it must still have: with another size the script fails. Unset: any. */
  readonly size?: number;
}

export const removeFileAt = (path: string, { follow, size }: Removal): Script => script`${walk}
${exitOnRefusal(path)}
${goTo(path, follow)}
${follow ? onlyFile : raw("")}
${size === undefined ? raw("") : script`[ -n "$(find "./$c3x_name" -prune -size ${`${size}c`})" ] || c3x_refuse "was not removed because it has just been modified"`}
rm -f -- "./$c3x_name"`;

const onlyFile = raw(
  'if [ -L "./$c3x_name" ] || ! [ -f "./$c3x_name" ]; then c3x_refuse "no longer points to a regular file, so nothing was removed"; fi',
);
