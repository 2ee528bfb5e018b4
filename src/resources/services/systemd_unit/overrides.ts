/**
 * @module Warns if systemd does not use the settings of a managed unit file or drop-in. systemd reports the drop-ins of
 * a unit, and they are only read if one of them may override the managed file. It also lists the values of other files
 * that a managed drop-in adds to instead of replacing them. See systemd.unit(5).
 */
import { posix } from "node:path";
import { isDeepStrictEqual } from "node:util";
import {
  buildSectionsScript,
  type Diagnostic,
  excerpt,
  getFileText,
  isPlanRead,
  type Probe,
  parseSections,
  pathKey,
  type ReadPurpose,
  script,
  truncateDriftList,
  warningAt,
} from "../../framework/index.ts";
import { probeInScope } from "../service/user-scope.ts";
import { getUnitDirectory, type UnitFacts, type UnitSources } from "./facts.ts";

/** The directives whose assignments add to a list. An empty assignment resets that list. */
const listDirective =
  /^(?:Exec(?!utable).*|(?:Pass|Unset)?Environment(?:File)?|Condition.*|Assert.*|Listen.*|On(?:Calendar|\w+Sec)|Path.*|DirectoryNotEmpty|\w+Paths|(?:Runtime|State|Cache|Logs|Configuration)Directory|Documentation|SupplementaryGroups|\w*Capabilit.*|SystemCall(?:Filter|Architectures)|Restrict(?:AddressFamilies|Namespaces)|DeviceAllow|IPAddress\w+|\w+Credential\w*|\w+ExitStatus|TemporaryFileSystem|Sockets|Symlinks)$/;

/** The dependencies, which a drop-in can only add to. */
const dependency =
  /^(?:After|Before|Wants|Requires|Requisite|BindsTo|PartOf|Upholds|Conflicts|On(?:Failure|Success)|\w*Propagat\w+|JoinsNamespaceOf|\w+MountsFor)$/;

/** The directives that share one list, such as all triggers of a timer. A drop-in is often meant to replace these lists. */
const replacedLists = [
  /^On(?:Calendar|\w+Sec)$/,
  /^Listen/,
  /^Path|^DirectoryNotEmpty$/,
  /^ExecStart$/,
  /^ExecReload$/,
  /^ExecStop$/,
];

type Assignment = readonly [name: string, value: string];

/** Returns the assignments of a unit file, except those in `[Install]`, which systemd does not load. */
function parseAssignments(text: string): readonly Assignment[] {
  const lines = text.replace(/^[ \t]*[#;].*\n/gm, "").replaceAll("\\\n", " ");
  const loaded = lines.split(/^[ \t]*(?=\[)/m).filter((section) => !section.startsWith("[Install]"));
  return [...loaded.join("").matchAll(/^[ \t]*(\w+)[ \t]*=(.*)/gm)].flatMap(([, name = "", value = ""]) =>
    name === "Environment" && value.trim() !== "" ? parseVariables(value) : [[name, value.trim()] as const],
  );
}

/** Treats each variable of `Environment` as a directive, because the last value of a variable wins. */
const parseVariables = (list: string): readonly Assignment[] =>
  (list.match(/(?:"(?:\\.|[^"\\])*"|'[^']*'|[^\s"'])+/g) ?? []).map((word) => {
    const [variable, ...value] = word.replace(/["']/g, "").split("=");
    return [`Environment ${variable}`, value.join("=")];
  });

/** Checks whether an empty assignment to a directive resets another one. */
const isResetBy = (name: string, reset: string): boolean =>
  name.split(" ", 1)[0] === reset || replacedLists.some((group) => group.test(name) && group.test(reset));

/** Returns the first setting of a file that each drop-in overrides, by path. The drop-ins must be in systemd's order. */
function findOverrides(text: string, dropIns: ReadonlyMap<string, string>) {
  const later = [...dropIns].flatMap(([path, content]) =>
    parseAssignments(content).map(([name, value]) => ({ path, name, value })),
  );
  const own = parseAssignments(text);
  const found = new Map<string, string>();
  for (const [i, [name, value]] of own.entries()) {
    const isList = listDirective.test(name);
    if (dependency.test(name) || (isList ? value === "" : own.findLastIndex(([one]) => one === name) > i))
      continue;
    const last = later.findLast((one) =>
      one.name === name && (!isList || one.value === value)
        ? true
        : one.value === "" && isResetBy(name, one.name),
    );
    if (last !== undefined && last.value !== value && !found.has(last.path))
      found.set(last.path, name.split(" ", 1)[0]!);
  }
  return found;
}

/** Returns the files that systemd applies before and after a file. It sorts drop-ins by name, regardless of their directory. */
function listOtherFiles({
  file,
  fragment,
  dropIns,
}: UnitSources): Record<"earlier" | "later", readonly string[]> {
  const own = file.includes("/") ? posix.basename(file) : "";
  const sorted = dropIns.toSorted((a, b) => (posix.basename(a) < posix.basename(b) ? -1 : 1));
  return {
    earlier: own && fragment ? [fragment, ...sorted.filter((path) => posix.basename(path) < own)] : [],
    later: sorted.filter((path) => posix.basename(path) > own),
  };
}

/** Returns the assignments of a drop-in to each of the {@link replacedLists} that it adds to without a reset. */
const findAdditions = (text: string): readonly (readonly Assignment[])[] =>
  replacedLists
    .map((list) => parseAssignments(text).filter(([name]) => list.test(name)))
    .filter((own) => own.length > 0 && own.every(([, value]) => value !== ""));

/** Returns the plan lines for the values of earlier files that stay in effect beside those of a drop-in. */
export function describeKeptValues(
  text: string,
  { sources: [source] = [], dropIns }: UnitFacts,
): readonly string[] {
  if (source === undefined) return [];
  const read = (paths: readonly string[]) =>
    paths.flatMap((path) => parseAssignments(dropIns?.get(path) ?? ""));
  const { earlier, later } = listOtherFiles(source);
  return findAdditions(text).flatMap((own) => {
    const [directive] = own[0]!;
    const resets = read(later).filter(([, value]) => value === "");
    const list = [...read(earlier), ...resets].filter(([name]) => isResetBy(name, directive));
    const kept = list
      .slice(list.findLastIndex(([, value]) => value === "") + 1)
      .filter((one) => !own.some((added) => isDeepStrictEqual(added, one)))
      .map((one) => excerpt(one.join("=")));
    const advice = `To reset the list, put the line "${directive}=" first`;
    return kept.length === 0 ? [] : [`keeps ${truncateDriftList(kept).join(", ")} in effect. ${advice}`];
  });
}

/** The name of an empty section that distinguishes the response of {@link dropInFollowUp} from other responses. */
export const dropInsSection = "unit drop-ins";

/** Reads the drop-ins that may override the managed files during a refresh, and the files that `content` adds to for a plan. */
export const dropInFollowUp = {
  buildProbe({
    facts: { sources = [], unit },
    purpose,
    content = "",
  }: {
    readonly facts: UnitFacts;
    readonly purpose: ReadPurpose;
    readonly content?: string | undefined;
  }): Probe | undefined {
    const addsToList = isPlanRead(purpose) && findAdditions(content).length > 0;
    const paths = sources.map(listOtherFiles).flatMap(({ earlier, later }) => {
      if (addsToList) return [...earlier, ...later];
      return purpose === "refresh" ? later : [];
    });
    if (paths.length === 0) return undefined;
    return probeInScope(unit?.user, {
      type: "script",
      hidesResponse: true,
      script: buildSectionsScript(script`c3x_section ${dropInsSection}; c3x_show ${paths}`),
    });
  },
  parse({
    response,
    facts,
  }: {
    readonly response: { readonly stdout: Buffer };
    readonly facts: UnitFacts;
  }): UnitFacts {
    const sections = parseSections(response.stdout);
    return { ...facts, dropIns: new Map(sections.names.map((path) => [path, sections.get(path)!])) };
  },
};

/** Returns a warning for each managed file that systemd does not load, or that a drop-in overrides. */
export const warnOfOverrides = ({ files, sources = [], dropIns, unit }: UnitFacts): readonly Diagnostic[] =>
  sources.flatMap((one, i) => checkSources(one, getFileText(files[i]!), dropIns, getUnitDirectory(unit)));

const warn = (detail: string): Diagnostic =>
  warningAt("name", "unit-overridden", "Another file overrides the unit", detail);

/** Matches the directories that precede /etc/systemd/system in the unit search path. */
const precedingDirectory = /^\/(?:etc|run)\/systemd\/(?:system\.control|transient|generator\.early)\//;

function checkSources(
  sources: UnitSources,
  text: string,
  contents: UnitFacts["dropIns"],
  directory: string,
): readonly Diagnostic[] {
  const { file, isMasked, fragment } = sources;
  const own = `${directory}/${file}`;
  if (isMasked)
    return [
      warn(
        `systemd does not use ${own}, because the unit is masked. Run "systemctl unmask", or remove the step.`,
      ),
    ];
  if (!file.includes("/") && precedingDirectory.test(fragment))
    return [
      warn(
        `systemd loads the unit from ${excerpt(fragment)}, which takes precedence over ${own}. Remove that file, or use another name.`,
      ),
    ];
  const later = new Map(listOtherFiles(sources).later.map((path) => [path, contents?.get(path) ?? ""]));
  return [...findOverrides(text, later)].map(([path, name]) => ({
    ...warn(
      `The drop-in ${excerpt(path)} overrides the setting ${name} of ${own}. Remove the setting from one of the files.`,
    ),
    key: pathKey(path),
  }));
}
