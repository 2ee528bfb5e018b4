/**
 * @module Inspects the files on the controller that settings refer to. Only their size and hash are stored in plans and
 * in the state.
 */

import { listFlaggedSettings } from "../../resources/framework/hook-requests.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import { combinedInputs, type LocalFiles } from "../../resources/framework/local-file.ts";
import { getFields } from "../../values/nested-values.ts";
import type { Value } from "../../values/value.ts";
import { type AnsibleScans, inspectAnsibleInputs } from "./ansible-inputs.ts";
import { inspectLocalFile } from "./inspect-local-file.ts";

/** The local files of an object that refers to none. */
export const noLocalFiles: LocalFiles = new Map();

/**
 * Returns the size and hash of each local file that an object's settings refer to. Unknown paths are skipped.
 * @param prior the stored object, with whose files those of an Ansible project are compared
 * @param onLargeFile called before a large file is hashed, so that the caller can start other work in the meantime
 */
export async function inspectLocalFiles(
  kind: Kind,
  object: Value,
  scans: AnsibleScans,
  prior: Value = object,
  onLargeFile?: () => void,
): Promise<LocalFiles> {
  const fields = getFields(object)!;
  const files = listFlaggedSettings(kind, "localFile").flatMap((name) => {
    const value = fields.get(name)?.data;
    if (typeof value !== "string") return [];
    return inspectLocalFile(value, onLargeFile).then((found) => [value, found] as const);
  });
  const inputs = inspectAnsibleInputs(kind, object, prior, scans);
  if (inputs !== undefined) files.push(inputs.then((found) => [combinedInputs, found]));
  return files.length === 0 ? noLocalFiles : new Map(await Promise.all(files));
}
