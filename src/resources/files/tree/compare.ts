/**
 * @module How a tree on a host differs from the wanted one.
 */
import type { PlainObject } from "../../../values/plain.ts";
import { excludedBy } from "../../framework/local-tree.ts";
import { formatMode, metadataChange } from "../../framework/paths/settings.ts";
import type { Detail } from "../../framework/shown.ts";
import { onOneLine } from "../directory/contents.ts";
import { listNames } from "../directory/listed-names.ts";
import type { EntryFacts, TreeFacts } from "./facts.ts";
import { type Entry, manifestOf, storedEntries } from "./manifest.ts";

export const typeOf = ({ link, kind }: EntryFacts): Entry["type"] => (link ? "link" : kind);

export const exclusionsOf = ({ exclude }: PlainObject) =>
  excludedBy(Array.isArray(exclude) ? exclude.map(String) : []);

/** What is there, in words; undefined where it is as wanted. */
export function difference(entry: Entry, found: EntryFacts, tree: PlainObject): string | undefined {
  if (entry.type === "other" || typeOf(found) !== entry.type) return "another type of file";
  if (entry.type === "link") return found.leadsAsWanted ? undefined : "link with another target";
  const differing = [
    ...(entry.type === "file" && found.sha256 !== entry.sha256 ? ["other content"] : []),
    ...(entry.mode !== undefined && entry.mode !== formatMode(found.mode)
      ? [`mode ${formatMode(found.mode)}`]
      : []),
    ...(metadataChange(tree, found) === undefined ? [] : [`owner ${found.owner}:${found.group}`]),
  ];
  return differing.length === 0 ? undefined : `${entry.type} with ${differing.join(", ")}`;
}

/** What `purge` removes. */
export function extraOf({ leaves = [] }: TreeFacts, tree: PlainObject): readonly Buffer[] {
  const [wanted, isExcluded] = [storedEntries(tree), exclusionsOf(tree)];
  return tree.purge === true
    ? leaves.filter((name) => !wanted.has(String(name)) && !isExcluded(String(name)))
    : [];
}

export function observeTree(facts: TreeFacts, tree: PlainObject): PlainObject {
  // An import knows no source, and a state must have every required setting.
  if (tree.files === null) return { ...tree, source: tree.source ?? "" };
  const stored = storedEntries(tree);
  const files = [...manifestOf(tree)].flatMap(([name, entry]) => {
    const found = facts.entries.get(name);
    return found === undefined ? [] : [[name, difference(entry, found, tree) ?? stored.get(name)]];
  });
  const extra = tree.purge === true ? listNames(extraOf(facts, tree).map(String)) : null;
  return { ...tree, files: Object.fromEntries(files), extra };
}

/** A line of a plan for each path that changes. */
export function changedPaths(before: PlainObject, after: PlainObject): readonly Detail[] {
  // A stand-in for what is sensitive or not known yet.
  if ([before.files, after.files, after.exclude].some((value) => typeof value === "string")) return [];
  const [old, wanted, isExcluded] = [storedEntries(before), storedEntries(after), exclusionsOf(after)];
  return [...new Set([...old.keys(), ...wanted.keys()])].sort().flatMap((name): readonly Detail[] => {
    const [was, will] = [old.get(name), wanted.get(name)];
    if (was === will || isExcluded(name)) return [];
    const shown = onOneLine((will ?? was)?.startsWith("directory") ? `${name}/` : name);
    if (was === undefined || will === undefined) return [[was === undefined ? "+" : "-", shown]];
    const drift = /^\w+ with (.*)/.exec(was)?.[1];
    return [["~", drift === undefined ? shown : `${shown} (has ${drift})`]];
  });
}
