/**
 * @module Builds the archive and the script that write many entries of a tree without a process for each entry.
 * `stage-tree.sh` describes the host's part.
 *
 * The archive has a numbered folder for each `mv` command. A new directory is staged with all its entries and renamed as
 * a whole.
 *
 * The host leaves entries to the slower script for single files wherever a rename would give another result: with SELinux, a
 * default ACL, an inherited group, another mount, or attributes that a replaced file must keep. It does the same if it lacks
 * a tool, or room for all changed files at once.
 */
import { createHash } from "node:crypto";
import { posix } from "node:path";
import { type TarContent, type TarMember, toTarContent } from "../../../platform/files/tar.ts";
import { formatMode } from "../../../values/file-mode.ts";
import { removeExtraSlashes } from "../../../values/host-path.ts";
import { preserveFunctions } from "../../shell/preserve-attributes.ts";
import { lines, raw, type Script, script } from "../../shell/script.ts";
import { splitArguments } from "../../shell/split-arguments.ts";
import { sweep, sweepFunction, temporaryName } from "../../shell/temporary-files.ts";
import stagingLibrary from "../../shell/tree/stage-tree.sh";
import type { TreeDestination, TreeUploadEntry } from "../../shell/tree/tree-upload-request.ts";
import { walkFunctions } from "../../shell/walk/safe-walk.ts";
import { requireNoSquattedParent } from "../../shell/walk/squatting-check.ts";

/** The content of a file, with the SHA-256 hash that the host verifies. */
export type HashedContent = TarContent & { readonly sha256: string };

type Entry = TreeUploadEntry<HashedContent>;

export interface TreeUpload {
  readonly script: Script;
  /** The members of the tar archive that the script reads from standard input. */
  readonly members: readonly TarMember[];
  /** Returns the names of the entries that are in place, according to the script's standard output. */
  readonly listPlaced: (stdout: string) => ReadonlySet<string>;
}

/** The entries that one `mv` command renames into an existing directory. */
interface Placement {
  /** The directory relative to the root, or `.` for the root. */
  readonly directory: string;
  readonly isNew: boolean;
  /** The paths relative to the root. */
  readonly names: readonly string[];
}

/** Builds the upload of a tree's entries. The script changes nothing unless it has received and verified all of them. */
export function buildTreeUpload(destination: TreeDestination, entries: readonly Entry[]): TreeUpload {
  const { owner = "", group = "" } = destination;
  const root = removeExtraSlashes(destination.root);
  const carriers = findCarriers(entries);
  const placements = planPlacements(entries.filter(({ name }) => carriers.get(name) === name));
  const folders = new Map(placements.flatMap(({ names }, i) => names.map((name) => [name, i] as const)));
  const staged = entries.map((entry): Entry => {
    const carrier = carriers.get(entry.name)!;
    return { ...entry, name: `${folders.get(carrier)}/${entry.name.slice(carrier.lastIndexOf("/") + 1)}` };
  });
  const files = staged.filter((entry) => entry.type === "file");
  const byMode = [
    ...Map.groupBy([...files, ...staged.filter((entry) => entry.type === "directory")], (e) => e.mode),
  ];
  // Temporary files are named after a path in their directory.
  const getTemporaryPath = (directory: string) => `${posix.join(root, directory)}/.`;
  const place = ({ directory, isNew, names }: Placement, i: number) =>
    script`c3x_place ${i} ${directory === "." ? root : `${root}/${directory}`} ${temporaryName(getTemporaryPath(directory))} ${isNew ? "c3x_require_absent" : "c3x_require_replaceable"} ${names.map((name) => `./${posix.basename(name)}`)}`;
  const hashes = createHash("sha256");
  for (const { content } of files) hashes.update(`${content.sha256}\n`);
  return {
    // chmod clears the setgid bit of a directory only if the mode has five digits.
    script: script`exec 2>/dev/null
${lines([walkFunctions, sweepFunction, preserveFunctions, raw(stagingLibrary)])}
if c3x_has_selinux; then exit; fi
c3x_refuse() { exit; }
tree_owner=${owner} tree_group=${group}
c3x_cd ${root} || exit
${requireNoSquattedParent(destination.owner)}
${sweep([getTemporaryPath(".")])}
c3x_open_staging ${temporaryName(getTemporaryPath("."))}
c3x_unpack files ${hashes.digest("hex")}
${lines(byMode.map(([mode]) => script`c3x_set_metadata ${`mode${formatMode(mode)}`} ${`0${formatMode(mode)}`}`))}
c3x_finish_staging
${lines(placements.map(place))}`,
    members: [
      ...placements.map((_, i): TarMember => ({ type: "directory", name: String(i) })),
      ...staged,
      ...byMode.map(([mode, some]) => createList(`mode${formatMode(mode)}`, some)),
      // This list is last, so that the verification fails for every truncated archive.
      createList("files", files),
    ],
    listPlaced(stdout) {
      const renamed = new Set(placements.flatMap(({ names }) => names).filter((_, i) => stdout[i] === "1"));
      return new Set([...carriers].filter(([, carrier]) => renamed.has(carrier)).map(([name]) => name));
    },
  };
}

/** Maps each entry to the entry whose rename puts it in place: its outermost new directory, or else itself. */
function findCarriers(entries: readonly Entry[]): ReadonlyMap<string, string> {
  const carriers = new Map<string, string>();
  for (const { name } of entries) carriers.set(name, carriers.get(posix.dirname(name)) ?? name);
  return carriers;
}

/** Groups entries by their directory. New entries come first, because the replaced files may refer to them. */
const planPlacements = (entries: readonly Entry[]): readonly Placement[] =>
  [true, false].flatMap((isNew) => {
    const names = entries
      .filter((entry) => isNew === (entry.type !== "file" || entry.isNew))
      .map(({ name }) => name);
    return [...Map.groupBy(names, posix.dirname)].flatMap(([directory, siblings]) =>
      splitArguments(siblings).map((some) => ({ directory, isNew, names: some })),
    );
  });

/** Returns a file with the input for `xargs -0`. */
function createList(name: string, entries: readonly Entry[]): TarMember {
  const bytes = Buffer.from(entries.map((entry) => `${entry.name}\0`).join(""));
  return { type: "file", name, content: toTarContent(bytes) };
}
