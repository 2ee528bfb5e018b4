/** @module Declares the claims of `directory`, and of the purge that it shares with `tree`. */

import {
  type Claim,
  type ClaimsRequest,
  claimMetadata,
  claimPath,
  claimWritingGroup,
  compileFnmatch,
  getKeyPath,
  hasUnknown,
  isWithin,
  type Key,
  knownStrings,
  normalizeSlashes,
  type Planned,
  pathKey,
  requireOwnerAndGroup,
  toOctalMode,
  withAncestors,
} from "../../framework/index.ts";
import type { DirectorySettings } from "./schema.ts";

/** Returns the claims on a directory and, with `purge` or `recurse`, on its contents. */
export function claimDirectory({ settings }: ClaimsRequest<DirectorySettings>): readonly Claim[] {
  const { path, follow, purge, recurse, keep } = settings;
  const kept = knownStrings(keep).map((one) =>
    normalizeSlashes(one.startsWith("/") ? one : `${path}/${one}`),
  );
  const patterns = kept.map((pattern) => compileFnmatch(pattern));
  const isKept = (entry: string) =>
    withAncestors(entry).some(
      (one) => !isWithin(normalizeSlashes(path), one) && patterns.some((matches) => matches(one)),
    );
  // A purge only deletes empty directories, so it also spares the parents of a kept path.
  const isSpared = (entry: string) => isKept(entry) || kept.some((one) => isWithin(one, entry));
  return [
    ...claimPath(path, { type: "directory", followsLinks: follow === true }),
    ...claimMetadata(
      path,
      { ...settings, mode: toOctalMode(settings.mode, { kind: "directory" }) },
      "directory",
    ),
    ...claimWritingGroup(path, settings),
    ...requireOwnerAndGroup(settings),
    ...(purge === true ? [claimPurge(settings, "keep", (entry) => hasUnknown(keep) || isSpared(entry))] : []),
    ...(recurse === true ? claimRecursion(settings, (entry) => hasUnknown(keep) || isKept(entry)) : []),
  ];
}

type ScannedDirectory = Pick<Planned<DirectorySettings>, "path" | "managed">;

/** Checks whether an entry is in a subdirectory that `managed` lists with one of the suffixes. An unknown list might do so. */
const isInManagedTree = ({ path, managed }: ScannedDirectory, entry: string, suffix: RegExp): boolean =>
  hasUnknown(managed) ||
  knownStrings(managed).some((one) => {
    const root = suffix.test(one) ? normalizeSlashes(one.replace(suffix, "")) : undefined;
    return root !== undefined && isWithin(entry, root) && !isWithin(normalizeSlashes(path), root);
  });

const adviseOnException = (list: string): string =>
  `Add the path to "${list}". Paths are skipped automatically only between the steps of circuits in one directory, and never for a resource block.`;

/**
 * Returns the claim that a directory has no unmanaged entries.
 *
 * @param list the name of the setting that lists the exceptions
 * @param isSpared tests an absolute path. The directory itself stands for the files that another step puts into it.
 */
export function claimPurge(
  directory: ScannedDirectory,
  list: string,
  isSpared: (entry: string) => boolean,
): Claim {
  const root = normalizeSlashes(directory.path);
  let managed: ReadonlySet<string> | undefined;
  const except = (key: Key) => {
    const entry = getKeyPath(key)!;
    managed ??= new Set(knownStrings(directory.managed).map(normalizeSlashes).flatMap(withAncestors));
    return (
      (entry !== root && managed.has(entry)) ||
      isSpared(entry) ||
      isInManagedTree(directory, entry, /\/\*\*$/)
    );
  };
  return {
    key: pathKey(root),
    role: "sets",
    scope: "exclusive",
    except,
    setting: "purge",
    remedy: adviseOnException(list),
  };
}

function claimRecursion(
  settings: Planned<DirectorySettings>,
  isKept: (entry: string) => boolean,
): readonly Claim[] {
  const { path, hands_on: applied } = settings;
  const mode = toOctalMode(settings.mode, { kind: "directory" });
  const managed = new Set(knownStrings(settings.managed).map(normalizeSlashes));
  const except = (key: Key) => {
    const entry = getKeyPath(key)!;
    return managed.has(entry) || isKept(entry) || isInManagedTree(settings, entry, /\/(?:\*\*)?$/);
  };
  return claimMetadata(path, { ...settings, mode: typeof mode === "string" ? toContentsMode(mode) : null })
    .filter(({ setting }) => !Array.isArray(applied) || applied.includes(setting))
    .map((claim) => ({
      ...claim,
      scope: "recursive",
      except,
      setting: "recurse",
      remedy: adviseOnException("keep"),
    }));
}

/** Converts an octal mode to a symbolic one that only makes a file executable if it already has an execute bit. */
function toContentsMode(mode: string): string {
  const letters = (digit: number) => [..."rwX"].filter((_, i) => digit & (4 >> i)).join("");
  return [...mode.slice(-3)]
    .map(Number)
    .map((digit, i) => `${"ugo"[i]}-${letters(7 - digit)}+${letters(digit)}`)
    .join(",");
}
