/**
 * @module `conn3x_alternatives`: a manual choice among alternatives, update-alternatives(1).
 *
 * Faults of its peers that it avoids (test/e2e/software/dpkg.test.ts): a new priority is ignored; registering again drops the
 * package's followers; a program that wins by priority alone counts as selected, until a package brings a better one; a
 * misspelt path is registered; a generic link that somebody redirected goes unnoticed.
 *
 * Reported in ansible-collections/community.general#6756, #3366.
 */

import { posix } from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { didYouMean } from "../../../diagnostics/nearest.ts";
import { lines, type Script, script } from "../../../host/shell/script.ts";
import type { PlainObject } from "../../../values/plain.ts";
import type { StepKind } from "../../framework/kind.ts";
import { importName, nameId } from "../../framework/name-id.ts";
import { guarded, obstacle } from "../../framework/obstacles.ts";
import type { Operation } from "../../framework/operation.ts";
import { setting } from "../../framework/paths/settings.ts";
import { requireTrustedParents, requireTrustedTrees } from "../../framework/paths/trusted-tree.ts";
import { entriesOf } from "../../framework/plain-settings.ts";
import { missingProgram } from "../../framework/programs.ts";
import { type AlternativesFacts, type AlternativesSubject, alternativesFacts } from "./facts.ts";
import type { Group } from "./group.ts";
import { alternativesSchema } from "./schema.ts";

export const alternativesKind: StepKind<AlternativesFacts, AlternativesSubject> = {
  role: "step",
  name: "alternatives",
  type: "conn3x_alternatives",
  example: `step "editor" {
  alternatives {
    name = "editor"
    path = "/usr/bin/vim.basic"
  }
}`,
  schema: alternativesSchema,
  id: nameId,
  shown: { removal: () => "returns to automatic mode" },
  imported: importName,
  facts: alternativesFacts,
  isOurs: ({ group }) => group?.isManual === true,
  observe: observeAlternatives,
  exclusive: () => "packages",
  makesHolder: (found) => found.state === "present" && !found.facts.isRegistered,
  ...guarded<AlternativesFacts>({
    noun: "group of alternatives",
    obstacles,
    operate: operateAlternatives,
    remove: removeAlternatives,
  }),
};

function observeAlternatives({ group, selected }: AlternativesFacts, object: PlainObject): PlainObject {
  const candidate = group?.candidates.get(setting(object, "path") ?? selected ?? "");
  return {
    ...object,
    path: selected ?? "(a broken link)",
    ...(candidate && object.priority !== null && { priority: candidate.priority }),
    ...(candidate && object.followers !== null && { followers: candidate.followers }),
  };
}

function obstacles(
  { name, path, link }: PlainObject,
  { hasTool, group, names }: AlternativesFacts,
): readonly Diagnostic[] {
  if (!hasTool) return [missingProgram("name", "update-alternatives")];
  if (link !== null) return [];
  if (group === undefined)
    return [
      obstacle(
        "name",
        "unknown-alternatives-group",
        "No such alternatives",
        `The host has no alternatives for "${String(name)}".${didYouMean(String(name), names)} Set link to create them.`,
      ),
    ];
  if (typeof path !== "string" || group.candidates.has(path)) return [];
  const known = [...group.candidates.keys()].join(", ");
  return [
    obstacle(
      "path",
      "unknown-alternative",
      "Not among the alternatives",
      `The alternatives for ${String(name)} are ${known}. To register ${path}, set link = "${group.link}".`,
    ),
  ];
}

/** @param links those that the tool may write or remove */
const run = (purpose: string, links: readonly string[], body: Script): Operation => ({
  do: "script",
  script: lines([requireTrustedParents(links), body]),
  purpose,
  own: true,
});

/** The arguments of `--install`, which replaces the whole entry; undefined if that is as wanted. */
function registration(
  want: PlainObject,
  path: string,
  group: Group | undefined,
): readonly string[] | undefined {
  const found = group?.candidates.get(path);
  const link = setting(want, "link") ?? group!.link;
  const priority = Number(want.priority ?? found?.priority ?? 50);
  const followers = entriesOf(want.followers ?? found?.followers);
  if (
    link === group?.link &&
    isDeepStrictEqual(found, { priority, followers: Object.fromEntries(followers) })
  )
    return undefined;
  const more = followers.flatMap(([one, target]) => [
    "--slave",
    one,
    group?.followerNames.get(one) ?? posix.basename(one),
    target,
  ]);
  return [link, String(want.name), path, String(priority), ...more];
}

const followerLinks = ({ followers }: PlainObject): readonly string[] =>
  entriesOf(followers).map(([link]) => link);

function operateAlternatives(want: PlainObject, facts: AlternativesFacts): readonly Operation[] {
  const name = String(want.name);
  const { group, selected } = facts;
  const path = setting(want, "path") ?? selected;
  if (path === undefined) return [];
  const install = registration(want, path, group);
  if (install === undefined && group?.isManual && selected === path) return [];
  const link = setting(want, "link") ?? group!.link;
  const links = [link, ...followerLinks(want)];
  // The tool would only warn about a file in place of a new link, and would rename a moved link over it.
  const select = script`for link in ${links}; do
  if [ -e "$link" ] && ! [ -L "$link" ]; then printf '%s\n' "$link is not a link, and is not replaced: remove or divert it first" >&2; exit 1; fi
done
${install === undefined ? script`:` : script`update-alternatives --install ${install}`} && update-alternatives --set ${name} ${path}`;
  // Root runs the selected program under the group's name. Of a directory, such as a JDK's home, every file counts.
  const targets = [path, ...entriesOf(want.followers).map(([, target]) => target)];
  const body = lines([requireTrustedTrees(targets), select]);
  return [run(`select ${path} for ${name}`, links, body)];
}

function removeAlternatives(
  prior: PlainObject,
  facts: AlternativesFacts,
  registered = false,
): readonly Operation[] {
  const [name, path] = [String(prior.name), String(prior.path)];
  if (facts.group === undefined) return [];
  const unregisters = registered && prior.link !== null && facts.group.candidates.has(path);
  // One operation: a group in automatic mode counts as gone, so nobody would do the rest after a kill.
  const unregister = unregisters ? script` && update-alternatives --remove ${name} ${path}` : script``;
  return [
    run(
      `return ${name} to automatic mode`,
      [facts.group.link, ...followerLinks(prior)],
      script`update-alternatives --auto ${name}${unregister}`,
    ),
  ];
}
