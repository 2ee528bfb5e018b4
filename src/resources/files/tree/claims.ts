/** @module Declares the claims of `tree`. */

import {
  type Claim,
  type ClaimsRequest,
  claimLink,
  claimMetadata,
  claimPath,
  claimUnlistedFiles,
  createExcludeMatcher,
  getKeyPath,
  hasUnknown,
  isPlainObject,
  type Key,
  knownStrings,
  normalizeSlashes,
  pathKey,
  propertyKey,
  requireOwnerAndGroup,
} from "../../framework/index.ts";
import { claimPurge } from "../directory/claims.ts";
import { parseEntry } from "./entry.ts";
import type { TreeFacts } from "./facts.ts";
import { listParents, parseManifest } from "./manifest.ts";
import type { TreeSettings } from "./schema.ts";

/** Returns the claims on the directory of a tree and on the entries that it copies. */
export function claimTree(request: ClaimsRequest<TreeSettings, TreeFacts>): readonly Claim[] {
  const { settings } = request;
  const { path, follow, purge, exclude } = settings;
  const files = isPlainObject(settings.files) ? settings.files : {};
  const entries = {
    list: () => Object.keys(files),
    claim: (name: string, key: Key) =>
      (Object.hasOwn(files, name) ? claimEntry(request, name, String(files[name]), key) : []).map(
        (claim): Claim => ({ ...claim, role: "delivers", setting: "source", remedy }),
      ),
  };
  const isExcluded = createExcludeMatcher(knownStrings(exclude));
  const isSpared = (entry: string) => {
    const name = entry.slice(normalizeSlashes(path).length + 1);
    if (hasUnknown(exclude)) return true;
    return name === "" ? knownStrings(exclude).length > 0 : Object.hasOwn(files, name) || isExcluded(name);
  };
  return [
    ...claimPath(path, {
      role: "creates-if-missing",
      type: "directory",
      followsLinks: follow === true,
      entries,
      owns: "parts",
    }),
    ...claimAdoptedEntries(request),
    claimUnlistedFiles(path, "tree", "source"),
    ...requireOwnerAndGroup(settings),
    ...(purge === true ? [claimPurge(settings, "exclude", isSpared)] : []),
  ];
}

/** Reports which entries of an adopted tree exist. A missing directory stands for everything that is copied into it. */
function claimAdoptedEntries({
  settings,
  facts,
  wasCreated,
}: ClaimsRequest<TreeSettings, TreeFacts>): readonly Claim[] {
  if (facts === undefined || wasCreated) return [];
  return [...parseManifest(settings).keys()]
    .filter((name) => listParents(name).every((parent) => facts.entries.has(parent)))
    .map((name) => ({
      key: pathKey(`${settings.path}/${name}`),
      role: "delivers",
      exists: facts.entries.has(name),
      setting: "source",
    }));
}

const remedy =
  'Make the change in the source directory or the settings of the tree, or add the path to its "exclude" list.';

function claimEntry(
  { settings, readLocalFile }: ClaimsRequest<TreeSettings>,
  name: string,
  text: string,
  key: Key,
): readonly Claim[] {
  const [path, entry] = [getKeyPath(key), parseEntry(text)];
  if (entry.type === "other") return claimPath(path, {});
  if (entry.type === "link") return claimLink(path, entry.target, "source");
  const { owner, group, source } = settings;
  const keepsPermissions = settings.keep_permissions === true;
  if (keepsPermissions && entry.type === "directory") return claimPath(path, { type: entry.type });
  const mode = keepsPermissions && settings.file_mode === null ? undefined : entry.mode;
  const claims = [
    ...claimPath(path, { type: entry.type }),
    ...claimMetadata(path, { owner, group, mode }, entry.type),
  ];
  if (entry.type === "directory") return claims;
  const edit = () => readLocalFile?.(`${String(source)}/${name}`);
  return [
    ...claims,
    { key: propertyKey(key, "content"), role: "delivers", value: entry.sha256, edit, setting: "source" },
  ];
}
