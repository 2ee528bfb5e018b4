/**
 * @module The paths on the host that decide which packages a repository may install.
 */

import { posix } from "node:path";
import { entriesOf } from "../../framework/plain-settings.ts";
import { localPath } from "../shared/local-path.ts";
import type { Definition } from "./formats.ts";

/**
 * Returns the key files that `options` name and, if signatures are not verified, the repository's directory on the host. A signed
 * repository may belong to any user. Of a path with a variable such as `$releasever`, the directory before the variable is returned.
 */
export function localSources(desired: Definition): readonly string[] {
  const options = new Map(entriesOf(desired.options).map(([name, value]) => [name.toLowerCase(), value]));
  const words = (...names: string[]) => names.flatMap((name) => options.get(name)?.split(/[\s,]+/) ?? []);
  const isOn = (value: string) => /^(yes|true|on|1)$/i.test(value);
  // apt has more spellings of true, such as "enable" and "01", so an unknown value counts as unsigned.
  const isOff = (value: string) => /^(no|false|off|0|disable|without|)$/i.test(value);
  const isUnsigned =
    desired.trusted || !words("trusted", "allow-insecure").every(isOff) || !words("gpgcheck").every(isOn);
  return [...words("signed-by", "gpgkey"), ...(isUnsigned ? [desired.url, ...words("uris", "baseurl")] : [])]
    .flatMap((location) => localPath(location.replace(/^(copy|dir):/, "file:")) ?? [])
    .map((path) => (path.includes("$") ? posix.dirname(path.slice(0, path.indexOf("$") + 1)) : path));
}
