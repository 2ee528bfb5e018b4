import {
  type Desired,
  foreignContentMarker,
  keepCopyAt,
  lines,
  produceFile,
  programCheckFunctions,
  raw,
  type Script,
  type Stored,
  script,
} from "../../framework/index.ts";
import { downloadToFile } from "../download/fetch.ts";
import { withPackageManager } from "../package/shared/transaction.ts";
import armorKeyScript from "./armor-key.sh";
import type { RepositoryFacts } from "./facts.ts";
import { hasKey } from "./formats.ts";
import rollbackScript from "./rollback.sh";
import type { RepositorySettings } from "./schema.ts";
import { acceptRelease } from "./vendor-change.ts";

export interface RepositoryChange {
  readonly definition: string;
  readonly writesKey: boolean;
  /** Whether a file that the step did not manage so far is at the path of the key. */
  readonly adoptsKey: boolean;
  /** The fields of the release file whose new values apt accepts in place of those that it has cached. */
  readonly acceptedFields: readonly string[];
  /** The path of a signing key to delete, because the step no longer uses it. */
  readonly obsoleteKey: string | undefined;
}

const lockOptions = { lockTimeout: 300 };

const writeFile = (path: string, produce: Script): Script =>
  script`${produceFile({ path, mode: 0o644, follow: true, parents: true }, produce)} || exit`;

const deleteFile = (path: string): Script => script`${keepCopyAt(path)}
rm -f -- ${path} || exit`;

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
      script`c3x_repository_file=${path} c3x_repository_key=${keyPath} c3x_stamp=${manager.lists.stamp}`,
      raw(rollbackScript),
      ...(change.adoptsKey ? [foreignContentMarker] : []),
      ...(change.writesKey && key !== undefined ? [writeFile(keyPath, key)] : []),
      writeFile(path, printContent(change.definition)),
      ...(format.activate ? [script`${format.activate(desired)} || exit`] : []),
      ...(testsIndex ? [script`${format.refresh(desired)} || exit`] : []),
      ...(testsIndex && change.acceptedFields.length > 0 ? [acceptRelease(path, change.acceptedFields)] : []),
      raw("trap c3x_finish EXIT"),
      ...(change.obsoleteKey === undefined ? [] : [deleteFile(change.obsoleteKey)]),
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
  lines([
    deleteFile(format.path(prior)),
    ...(createdKey && hasKey(prior) ? [deleteFile(format.keyPath(prior))] : []),
    script`rm -f -- ${manager.lists.stamp}`,
  ]);
