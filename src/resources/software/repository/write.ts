/**
 * @module Builds the scripts that add and remove a package repository. Both mark the cached package lists as outdated,
 * so that the next `package` step updates them.
 */

import { posix } from "node:path";
import {
  type Desired,
  knownEntries,
  lines,
  produceFile,
  programCheckFunctions,
  raw,
  requireTrustedTrees,
  type Script,
  type Stored,
  script,
} from "../../framework/index.ts";
import { downloadToFile } from "../download/fetch.ts";
import { withPackageManager } from "../package/shared/transaction.ts";
import { toLocalPath } from "../shared/settings.ts";
import armorKeyScript from "./armor-key.sh";
import type { RepositoryFacts } from "./facts.ts";
import type { RepositoryFileContentSettings } from "./formats.ts";
import { hasKey } from "./formats.ts";
import rollbackScript from "./rollback.sh";
import type { RepositorySettings } from "./schema.ts";

export interface RepositoryChange {
  readonly definition: string;
  readonly writesKey: boolean;
  /** The path of a signing key to delete, because the step no longer uses it. */
  readonly obsoleteKey: string | undefined;
}

/**
 * Returns the local paths that other users must not be able to modify. These are the key files in `options`, and the
 * directory of an unsigned local repository. A path that contains a variable such as `$releasever` is cut off before
 * the variable.
 */
function listLocalSources(desired: RepositoryFileContentSettings): readonly string[] {
  const options = new Map(knownEntries(desired.options).map(([name, value]) => [name.toLowerCase(), value]));
  const words = (...names: string[]) => names.flatMap((name) => options.get(name)?.split(/[\s,]+/) ?? []);
  const isOn = (value: string) => /^(yes|true|on|1)$/i.test(value);
  // Match only the spellings of false, because apt accepts many spellings of true, such as "enable" and "01". With an
  // unrecognised value, the repository is assumed to be unsigned.
  const isOff = (value: string) => /^(no|false|off|0|disable|without|)$/i.test(value);
  const isUnsigned =
    desired.trusted || !words("trusted", "allow-insecure").every(isOff) || !words("gpgcheck").every(isOn);
  return [...words("signed-by", "gpgkey"), ...(isUnsigned ? [desired.url, ...words("uris", "baseurl")] : [])]
    .flatMap((location) => toLocalPath(location.replace(/^(copy|dir):/, "file:")) ?? [])
    .map((path) => (path.includes("$") ? posix.dirname(path.slice(0, path.indexOf("$") + 1)) : path));
}

const lockOptions = { lockTimeout: 300 };

const writeFile = (path: string, produce: Script): Script =>
  script`${produceFile({ path, mode: 0o644, follow: true, parents: true }, produce)} || exit`;

const printContent = (content: string): Script => script`printf %s ${content} >"$held"`;

const downloadKey = (url: string, checksum: string | null): Script => script`key=$c3x_scratch/download
${downloadToFile({ url, checksum }, raw('"$key"'))}
${raw(armorKeyScript)}`;

function produceKey({
  key,
  key_url: url,
  key_checksum: checksum,
}: Desired<RepositorySettings>): Script | undefined {
  if (key !== null) return printContent(key);
  return url === null ? undefined : downloadKey(url, checksum);
}

/**
 * Returns a script that writes the signing key and the repository file, and then tests them by fetching the
 * repository's index. On failure, it restores the previous files.
 */
export function writeRepository(
  desired: Desired<RepositorySettings>,
  { manager, format }: RepositoryFacts,
  change: RepositoryChange,
): Script {
  const [path, keyPath] = [format.path(desired), format.keyPath(desired)];
  const testsIndex = desired.update_cache !== false && !format.disabled.test(change.definition);
  const key = produceKey(desired);
  return withPackageManager(
    manager,
    lockOptions,
    lines([
      programCheckFunctions,
      requireTrustedTrees(listLocalSources(desired)),
      script`c3x_repository_file=${path} c3x_repository_key=${keyPath} c3x_stamp=${manager.lists.stamp}`,
      raw(rollbackScript),
      ...(change.writesKey && key !== undefined ? [writeFile(keyPath, key)] : []),
      writeFile(path, printContent(change.definition)),
      ...(format.activate ? [script`${format.activate(desired)} || exit`] : []),
      ...(testsIndex ? [script`${format.refresh(desired)} || exit`] : []),
      raw("trap c3x_finish EXIT"),
      ...(change.obsoleteKey === undefined ? [] : [script`rm -f -- ${change.obsoleteKey}`]),
    ]),
  );
}

/**
 * Returns a script that deletes the repository's definition and, if the step created it, its key.
 *
 * @param createdKey whether the step created the key file; a file that already existed may be used by other
 *   repositories
 */
export const deleteRepository = (
  prior: Stored<RepositorySettings>,
  { manager, format }: RepositoryFacts,
  createdKey: boolean,
): Script =>
  script`rm -f -- ${format.path(prior)} ${createdKey && hasKey(prior) ? [format.keyPath(prior)] : []} ${manager.lists.stamp}`;
