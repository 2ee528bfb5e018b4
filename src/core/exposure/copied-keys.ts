/** @module Finds the private keys among the files that a step copies from the controller. It reads no file itself. */

import { listFlaggedSettings } from "../../resources/framework/hook-requests.ts";
import type { Kind } from "../../resources/framework/kind.ts";
import type { LocalFiles } from "../../resources/framework/local-file.ts";
import type { LocalTree } from "../../resources/framework/local-tree.ts";
import { getOwnPath, getPathTraits } from "../../resources/framework/paths/path-traits.ts";
import type { CopiedKey } from "../../resources/framework/secrets/secret-files.ts";
import { memoize } from "../../values/memoize.ts";
import type { PlainObject } from "../../values/plain-data.ts";

/** Returns the destinations of the private keys. In a directory, a world-readable key does not count, because it is a test key. */
export function listCopiedKeys(
  kind: Kind,
  config: PlainObject,
  files: LocalFiles,
  tree?: LocalTree,
): readonly CopiedKey[] {
  const path = getOwnPath(config);
  if (path === undefined) return [];
  if (tree !== undefined) {
    const [setting] = listFlaggedSettings(kind, "localDirectory");
    return listKeyNames(tree).map((name) => ({ setting: setting!, path: `${path}/${name}` }));
  }
  if (!getPathTraits(kind.schema).isFile) return [];
  return listFlaggedSettings(kind, "localFile").flatMap((setting) => {
    const file = files.get(String(config[setting]));
    return file?.state === "file" && file.hasPrivateKey ? { setting, path } : [];
  });
}

/** All hosts share the scan of a directory. */
const listKeyNames = memoize((tree: LocalTree): readonly string[] =>
  "problem" in tree
    ? []
    : [...tree.entries].flatMap(([name, entry]) => (entry.type === "file" && entry.isSecretKey ? name : [])),
);
