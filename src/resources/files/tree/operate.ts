/**
 * @module The operations that bring a tree to a host and take it away. Each entry is written as a `file`, `directory` or `link`
 * step would write it.
 */

import { lines, raw, type Script, script } from "../../../host/shell/script.ts";
import { plainPath } from "../../../values/host-path.ts";
import type { PlainObject } from "../../../values/plain.ts";
import { enter } from "../../framework/directories/enter.ts";
import { toEach } from "../../framework/directories/one-by-one.ts";
import { noneMovedBelow, notMovedHere } from "../../framework/directories/remove-tree.ts";
import type { Operation, Refusal } from "../../framework/operation.ts";
import { refusedFor } from "../../framework/paths/in-the-way.ts";
import { makeLink } from "../../framework/paths/make-link.ts";
import { metadataChange, setting, simplePath } from "../../framework/paths/settings.ts";
import { refuseSquatted, refuseSquattedFile } from "../../framework/paths/squatted.ts";
import { follows } from "../../framework/paths/subject.ts";
import type { Found } from "../../framework/reading.ts";
import { putContent, writeOptionsOf } from "../../framework/text/write.ts";
import { onlyWhenEmpty } from "../directory/directory.ts";
import { inside } from "../directory/inside.ts";
import { makeDirectory, setDirectory } from "../directory/make.ts";
import { difference, exclusionsOf, extraOf, typeOf } from "./compare.ts";
import type { EntryFacts, TreeFacts } from "./facts.ts";
import { type Entry, manifestOf, parentsOf } from "./manifest.ts";

type Entries = readonly (readonly [name: string, entry: Entry])[];

const rootOf = ({ path }: PlainObject): string => simplePath(String(path));

const refuse = (problem: string): Refusal => ({
  do: "refuse",
  code: "tree-change-blocked",
  summary: "Cannot change the tree",
  detail: refusedFor(problem),
});

/** What is no longer wanted goes last, so that a site keeps its old files until the new ones are there. */
export function operateTree(
  want: PlainObject,
  found: Found<TreeFacts>,
  prior: PlainObject = {},
): readonly Operation[] {
  if (found.state === "unreadable") return [refuse(`${rootOf(want)} ${found.why}`)];
  // Null where the `drift` block leaves them to the host.
  if (want.files === null) return [];
  const wanted = manifestOf(want);
  if (found.state === "absent")
    return [
      makeDirectory({ ...want, path: rootOf(want), mode: want.directory_mode ?? null }),
      ...writeAll(want, new Map()),
    ];
  const squatted = refuseSquatted(rootOf(want), found.facts.root, setting(want, "owner"));
  if (squatted !== undefined) return [squatted];
  const isExcluded = exclusionsOf(want);
  const old = [...manifestOf(prior)].filter(([name, { type }]) => type !== "other" && !isExcluded(name));
  const retyped = new Set(
    old.filter(([name, { type }]) => (wanted.get(name)?.type ?? type) !== type).map(([name]) => name),
  );
  const isInTheWay = (name: string) => [name, ...parentsOf(name)].some((one) => retyped.has(one));
  const writes = writeAll(want, new Map([...found.facts.entries].filter(([name]) => !isInTheWay(name))));
  const refusal = writes.find((operation) => operation.do === "refuse");
  if (refusal !== undefined) return [refusal];
  return [
    ...removeEntries(
      want,
      old.filter(([name]) => isInTheWay(name)),
    ),
    ...writes,
    ...removeEntries(
      want,
      old.filter(([name]) => !wanted.has(name) && !isInTheWay(name)),
    ),
    ...purge(
      want,
      extraOf(found.facts, want).filter((name) => !isInTheWay(String(name))),
    ),
  ];
}

/** Files come after all directories, and are then independent of each other. */
function writeAll(want: PlainObject, there: TreeFacts["entries"]): readonly Operation[] {
  const all = [...manifestOf(want)].flatMap(([name, entry]) => write(want, name, entry, there.get(name)));
  const others = all
    .filter((one) => one.do !== "put")
    .map((one) => (one.do === "script" ? { ...one, chained: true } : one));
  return [...others, ...all.filter((one) => one.do === "put")];
}

function write(
  tree: PlainObject,
  name: string,
  entry: Entry,
  found: EntryFacts | undefined,
): readonly Operation[] {
  if (entry.type === "other") return [];
  const path = `${rootOf(tree)}/${name}`;
  const squatted =
    entry.type === "file"
      ? refuseSquattedFile(path, found, tree)
      : refuseSquatted(path, found, setting(tree, "owner"));
  if (squatted !== undefined) return [squatted];
  if (found !== undefined && difference(entry, found, tree) === undefined) return [];
  const type = found && typeOf(found);
  if (type === "other" || (type !== undefined && (type === "directory") !== (entry.type === "directory")))
    return [
      refuse(`${path} is a ${type === "other" ? "special file" : type}, and a ${entry.type} in the source`),
    ];
  if (entry.type === "link") return [makeLink({ path, target: entry.target }, type ?? "new")];
  const want = { path, mode: entry.mode ?? null, owner: tree.owner ?? null, group: tree.group ?? null };
  if (entry.type === "directory")
    return [found === undefined ? makeDirectory(want) : setDirectory(want, metadataChange(want, found)!)];
  const content = { localPath: `${String(tree.source)}/${name}`, sha256: entry.sha256 };
  return [{ ...putContent(content, writeOptionsOf(want)), concurrent: true, isNew: found === undefined }];
}

/** From inside the tree, following no link. A directory that has anything else in it stays. */
function removeNames(names: readonly Buffer[]): Script {
  const innermostFirst = names.toSorted((a, b) => Buffer.compare(b, a));
  const octal = (name: Buffer) =>
    name
      .toString("latin1")
      .replace(/[^\w./-]/g, (byte) => `\\${byte.charCodeAt(0).toString(8).padStart(3, "0")}`);
  return script`{
${lines(innermostFirst.map((name) => script`printf ${`./${octal(name)}\\000`}`))}
} | ${toEach(removeLeaves)}`;
}

const removeLeaves = raw(`c3x_act() {
  for f do
    shift
    if [ -d "$f" ] && ! [ -L "$f" ]; then rmdir -- "$f" 2>/dev/null; else set -- "$@" "$f"; fi
  done
  [ $# -eq 0 ] || rm -f -- "$@"
}`);

function removeEntries(tree: PlainObject, entries: Entries): readonly Operation[] {
  if (entries.length === 0) return [];
  const remove = lines([
    enter(rootOf(tree), follows(tree)),
    removeNames(entries.map(([name]) => Buffer.from(name))),
  ]);
  return [{ do: "script", script: remove, purpose: `remove copied files from ${rootOf(tree)}`, own: true }];
}

/** Removes the leaves, and the directories that held nothing else. */
function purge(want: PlainObject, leaves: readonly Buffer[]): readonly Operation[] {
  if (leaves.length === 0) return [];
  const wanted = manifestOf(want);
  const managed = new Set(
    Array.isArray(want.managed) ? want.managed.map((path) => plainPath(String(path))) : [],
  );
  const parents = [...new Set(leaves.flatMap((name) => parentsOf(name.toString("latin1"))))]
    .map((name) => Buffer.from(name, "latin1"))
    .filter((name) => !wanted.has(String(name)) && !managed.has(`${rootOf(want)}/${name}`));
  const remove = lines([
    notMovedHere,
    raw("c3x_not_moved || exit"),
    noneMovedBelow,
    removeNames([...leaves, ...parents]),
  ]);
  const purpose = `remove what no step put into ${rootOf(want)}`;
  return [{ do: "script", script: inside(want, "purge", remove), purpose, own: true }];
}

export function removeTree(
  prior: PlainObject,
  found: Found<TreeFacts>,
  rootMade = false,
): readonly Operation[] {
  const root = rootOf(prior);
  if (found.state !== "present") return found.state === "absent" ? [] : [refuse(`${root} ${found.why}`)];
  const ours = [...manifestOf(prior)].filter(([name, { type }]) => {
    const there = found.facts.entries.get(name);
    return there !== undefined && typeOf(there) === type;
  });
  const removeRoot: Operation = {
    do: "script",
    script: onlyWhenEmpty(root),
    purpose: `remove the directory ${root}`,
    own: false,
  };
  return [...removeEntries(prior, ours), ...(rootMade ? [removeRoot] : [])];
}
