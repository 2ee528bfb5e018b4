/**
 * @module Settings that everything at a path has, their meaning, and the operations that set them.
 */

import { keepingCapabilities } from "../../../host/shell/capabilities.ts";
import { raw, type Script, script } from "../../../host/shell/script.ts";
import { isAmbiguousMode, isOctalMode, setIdBits } from "../../../values/file-mode.ts";
import { type Occupies, type Show, string } from "../../../values/schema/schema.ts";
import type { NamedNeed } from "../kind.ts";
import type { ScriptOperation } from "../operation.ts";
import { definite } from "../typed-settings.ts";
import { canonicalPath } from "./checks.ts";
import type { PathFacts } from "./path-facts.ts";
import type { OptionalSetting } from "./subject.ts";

/**
 * Declares the path that identifies an object.
 *
 * @template N the settings that `occupies` reads: `absolutePath<"follow">((setting) => …)`
 */
export const absolutePath = <N extends string = never>(occupies: Occupies<N>) =>
  string({
    required: true,
    identity: true,
    occupies,
    equivalent: (a: string, b: string) => simplePath(a) === simplePath(b),
    description: "The absolute path on the host. Changing it forces replacement.",
    check: (path, show) => {
      const problem = canonicalPath(path, show);
      if (problem !== undefined) return problem;
      // The system has none but a directory there, whatever is to be made.
      const { what } = occupies(() => undefined) ?? {};
      if (path.length > 1 && path.endsWith("/") && what === "file")
        return `must not end with "/"${show(`, as "${path}" does`)}, because a trailing slash denotes a directory`;
      return path === "/" ? 'must not be the root directory "/"' : undefined;
    },
  });

/** Without what changes nothing of where a path leads. */
export const simplePath = (path: string): string => path.replace(/\/+/g, "/").replace(/(.)\/$/, "$1");

type PathRequest = { readonly settings: { readonly path: string } };

/** The hook `occupies.lock` of kinds whose steps must not change one path at the same time. */
export const pathLock = ({ settings }: PathRequest): string => settings.path;

/** The hooks `occupies.id` of kinds whose objects are identified by the setting `path`. */
export const pathId = {
  from: ["path"],
  format: pathLock,
} as const;

/** The hooks `import` of kinds whose import id is the path. */
export const pathImport = { parse: ({ id }: { readonly id: string }) => ({ path: id }) };

/** Facts about a directory whose configured path may contain symbolic links. */
export interface ResolvedDirectory {
  /** The path without symbolic links; undefined if the directory does not exist. */
  readonly realPath?: string | undefined;
}

/** Like {@link pathId}, and also recognises a directory that is declared under another path. */
export const realPathId = {
  ...pathId,
  alias: ({ facts }: { readonly facts: ResolvedDirectory }) => facts.realPath,
};

/** Returns the validation message for a mode that may be a converted number, or undefined for any other string. */
export function ambiguousModeProblem(mode: string, show: Show): string | undefined {
  if (!isAmbiguousMode(mode)) return undefined;
  const readings = `: "0${mode}" for these digits, or "${formatMode(Number(mode))}" if ${mode} is the decimal value of an octal number`;
  return `is ambiguous, because it may be a number that was converted to a string. Write it in quotes with a leading zero${show(readings)}`;
}

/** @param standard what a new object gets: `0644` */
export const fileMode = (standard: string) =>
  string({
    optional: true,
    computed: true,
    observed: true,
    description: `The permissions in octal, such as \`0640\`. If unset, a new object gets \`${standard}\` regardless of the umask, and an existing object keeps its permissions.`,
    check: (mode, show) =>
      isOctalMode(mode)
        ? ambiguousModeProblem(mode, show)
        : `must be octal permission bits such as "0644"${show(`, not "${mode}"`)}`,
    equivalent: (a, b) => parseMode(a) === parseMode(b),
  });

/** Number 0 has one name everywhere; what others are called only their host knows. */
const principalSetting = {
  optional: true,
  computed: true,
  observed: true,
  equivalent: (a: string, b: string) => [a, b].every((name) => name === "root" || /^0+$/.test(name)),
  fits: (name: string, exact: string) => name === exact,
} as const;

export const owner = string({
  ...principalSetting,
  description:
    "The name or numeric ID of the owner. If unset, a new object belongs to the effective user, and an existing object keeps its owner.",
  check: (name) => badPrincipal(name),
});

export const group = string({
  ...principalSetting,
  description:
    "The name or numeric ID of the group. If unset, a new object gets the host's default group for new files, and an existing object keeps its group.",
  check: (name) => badPrincipal(name),
});

const badPrincipal = (name: string): string | undefined =>
  name === "" || /[:\n\0]/.test(name) ? "must be a name or a numeric ID without a colon" : undefined;

/** @throws RangeError for what is not octal; `check` lets no such mode through */
export function parseMode(text: string): number {
  if (!/^[0-7]+$/.test(text)) throw new RangeError(`not an octal mode: ${text}`);
  return Number.parseInt(text, 8);
}

export const formatMode = (mode: number): string => mode.toString(8).padStart(4, "0");

/** The settings `mode`, `owner` and `group`. Only those that are strings are managed. */
export type MetadataSettings = {
  readonly mode?: OptionalSetting<string>;
  readonly owner?: OptionalSetting<string>;
  readonly group?: OptionalSetting<string>;
};

/** Mode, owner and group as the host has them, in the prior object's spelling where that means the same. */
export function observeMetadata(
  facts: PathFacts,
  prior: MetadataSettings,
): { readonly mode: string; readonly owner: string; readonly group: string } {
  const mode = prior.mode;
  return {
    mode: typeof mode === "string" && parseMode(mode) === facts.mode ? mode : formatMode(facts.mode),
    owner: principal(prior.owner, facts.owner, facts.uid),
    group: principal(prior.group, facts.group, facts.gid),
  };
}

/** The other name of an object's owner and group: the number of a name, the name of a number. */
export function exactPrincipals(
  facts: PathFacts,
  observed: MetadataSettings,
): { readonly owner: string | null; readonly group: string | null } {
  const other = (shown: unknown, name: string, id: number) => {
    if (id === 0 || name === "UNKNOWN") return null;
    return shown === name ? String(id) : name;
  };
  return {
    owner: other(observed.owner, facts.owner, facts.uid),
    group: other(observed.group, facts.group, facts.gid),
  };
}

function principal(prior: unknown, name: string, id: number): string {
  if (typeof prior === "string" && isPrincipal(prior, name, id)) return prior;
  return name === "UNKNOWN" ? String(id) : name;
}

/** The user and the group that an object is to belong to. Number 0 is the same everywhere. */
export function namedOwners(settings: MetadataSettings): readonly NamedNeed[] {
  const need = (what: "user" | "group", attribute: "owner" | "group"): readonly NamedNeed[] => {
    const name = definite(settings[attribute]);
    return name === undefined || /^0+$/.test(name) ? [] : [{ what, name, attribute }];
  };
  return [...need("user", "owner"), ...need("group", "group")];
}

/** A name is looked for first; digits are a number otherwise (POSIX `chown`). */
export const isPrincipal = (wanted: string, name: string, id: number): boolean =>
  wanted === name || (/^\d+$/.test(wanted) && Number(wanted) === id);

/** Sets what differs of mode, owner and group of an object. */
export interface MetadataChange {
  /** What that is to whoever may have moved the object to where it is. */
  readonly operation: string;
  /** Shell text that does it, to what is at a path. */
  readonly at: (path: string | Script) => Script;
}

/**
 * What it is to set these of an object, as `c3x_is_safe_to` on the host has it. Root gets nothing that it has not.
 *
 * @param mode octal
 */
export function classifyOperation(
  owner: string | undefined,
  group: string | undefined,
  mode: string | undefined,
): string {
  const isGiven = [owner, group].some((name) => name !== undefined && name !== "root" && !/^0+$/.test(name));
  if (isGiven) return "give";
  return mode === undefined ? "touch" : `open:${mode}`;
}

/**
 * What is to be set on an object that is there; undefined when nothing is. Owner first: `chown` takes set-id bits and
 * capabilities from a file, which are put back where nothing else is asked for.
 */
export function metadataChange(
  settings: MetadataSettings,
  facts: Omit<PathFacts, "size" | "names">,
): MetadataChange | undefined {
  const mode = definite(settings.mode);
  const user = definite(settings.owner);
  const team = definite(settings.group);
  const newOwner = user !== undefined && !isPrincipal(user, facts.owner, facts.uid) ? user : undefined;
  const newGroup = team !== undefined && !isPrincipal(team, facts.group, facts.gid) ? team : undefined;
  const newMode = mode !== undefined && parseMode(mode) !== facts.mode ? mode : undefined;
  const isOwned = newOwner !== undefined || newGroup !== undefined;
  const takenMode =
    isOwned && facts.kind === "file" && (facts.mode & setIdBits) !== 0 ? formatMode(facts.mode) : undefined;
  const nextMode = newMode ?? (isOwned ? mode : undefined) ?? takenMode;
  if (!isOwned && nextMode === undefined) return undefined;
  // BusyBox takes an omitted owner or group from a link, such as /proc/self/fd/N, and sets it on the link's target.
  // A directory is changed as ".", which is never a link.
  const [uid, gid] = facts.kind === "directory" ? [] : [String(facts.uid), String(facts.gid)];
  const at = (path: string | Script) => {
    const steps = [
      ...(isOwned ? [changeOwner(path, newOwner ?? uid, newGroup ?? gid).text] : []),
      ...(nextMode === undefined ? [] : [changeMode(path, nextMode).text]),
    ];
    const change = raw(steps.join(" && "));
    return isOwned && facts.kind === "file" ? keepingCapabilities(path, change) : change;
  };
  return { operation: classifyOperation(newOwner, newGroup, nextMode), at };
}

/** Sets what differs of mode, owner and group on an object that is there. */
export function adjustMetadata(
  path: string,
  settings: MetadataSettings,
  facts: PathFacts,
): readonly ScriptOperation[] {
  const change = metadataChange(settings, facts);
  if (change === undefined) return [];
  return [
    { do: "script", script: change.at(path), purpose: `set the owner and mode of ${path}`, own: false },
  ];
}

/** Five digits: with fewer, GNU `chmod` leaves a directory's set-id bits as they are. */
export const changeMode = (path: string | Script, mode: string): Script =>
  script`chmod -- ${formatMode(parseMode(mode)).padStart(5, "0")} ${path}`;

/** `chown` or `chgrp`, whichever is enough. */
export function changeOwner(
  path: string | Script,
  user: string | undefined,
  team: string | undefined,
): Script {
  if (user === undefined) return script`chgrp -- ${team ?? ""} ${path}`;
  return script`chown -- ${team === undefined ? user : `${user}:${team}`} ${path}`;
}
