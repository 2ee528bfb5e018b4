/**
 * @module Defines `conn3x_alternatives`, which manually selects an alternative with update-alternatives(1).
 *
 * It avoids these bugs of similar tools (ansible-collections/community.general#6756, #3366; see
 * test/e2e/software/dpkg.test.ts):
 * - A changed priority is ignored.
 * - Registering an alternative again drops the follower links that its package installed.
 * - A program that is active only because of its priority counts as selected, until a package installs one with a
 *   higher priority.
 * - A misspelt path is registered.
 * - A generic link that was redirected manually is not detected.
 */

import { posix } from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { Ownership } from "../../framework/index.ts";
import {
  type ApplyRequest,
  at,
  type CheckRequest,
  type Claim,
  claimIfMissing,
  claimLink,
  claimPath,
  type DeleteRequest,
  type Desired,
  type Diagnostic,
  defineStep,
  definiteValue,
  dependingOn,
  describePathConflict,
  didYouMean,
  errorAt,
  excerpt,
  independentBatch,
  knownEntries,
  lines,
  listOldValues,
  listPartNames,
  markBlocking,
  missingProgramError,
  nameImport,
  type Operation,
  type PartialValues,
  type Planned,
  type PreconditionRequest,
  type Problems,
  pathConflictWarning,
  type ReadRequest,
  reachConfiguration,
  reportReadFailure,
  type Script,
  type Stored,
  script,
} from "../../framework/index.ts";
import { type AlternativesFacts, alternativesFacts } from "./facts.ts";
import type { AlternativesGroup } from "./group.ts";
import { type AlternativesSettings, alternativesSettings, listFollowerLinks } from "./schema.ts";

export const alternativesKind = defineStep({
  name: "alternatives",
  description:
    "Selects the program that a generic name such as `editor` points to, using `update-alternatives`. The selection stays in effect even if a package installs an alternative with a higher priority. Removing the step returns the generic name to automatic selection, and unregisters the program if the step registered it.",
  example: `step "editor" {
  alternatives {
    name = "editor"
    path = "/usr/bin/vim.basic"
  }
}`,
  settings: alternativesSettings,
  occupies: {
    id: { from: ["name"], format: ({ settings }) => settings.name },
    lock: () => "packages",
    reach: reachConfiguration,
    claims: ({ settings, facts }) => [
      claimIfMissing(
        [`alternatives:${settings.name}`, `candidate:${String(settings.path)}`],
        facts?.isRegistered,
        "name",
      ),
      ...claimLinks(settings),
      ...claimPath(settings.path, { role: "needs", followsLinks: true }),
    ],
  },
  read: {
    query: alternativesFacts,
    // A group that was returned to automatic mode by hand still has the registration that a removal must undo.
    exists: ({ facts: { group, isRegistered }, wasCreated }) =>
      group?.isManual === true || (wasCreated === true && isRegistered),
    values: readValues,
    onFailure: reportReadFailure("alternatives group"),
  },
  preconditions: checkCandidate,
  plan: {
    check: (request) => [...checkLinkIsFree(request), ...warnAboutOccupiedLink(request)],
    sideEffects: ({ planned, changes, facts }) => ({
      text: listOldValues(changes, "path").flatMap((path) =>
        describeKeptCandidate(path, facts).map((kept) =>
          planned.link === null
            ? kept
            : `unregisters ${path} if this step registered it, and otherwise ${kept}`,
        ),
      ),
    }),
  },
  apply: selectAlternative,
  delete: restoreAutomaticMode,
  execution: { batch: independentBatch("alternatives", ({ name }: Stored<AlternativesSettings>) => name) },
  removal: {
    forecast: true,
    describe: ({ prior: { path, link }, facts, ownership }) =>
      path === null || (hasRegistered(ownership, path) && link !== null)
        ? []
        : describeKeptCandidate(path, facts),
  },
  import: nameImport,
  display: { removal: () => "returns to automatic mode" },
});

/** Returns the links that update-alternatives(1) maintains for a group. */
function claimLinks({ name, path, link, followers }: Planned<AlternativesSettings>): readonly Claim[] {
  const selection = `/etc/alternatives/${name}`;
  return [
    ...claimLink(selection, path, "path"),
    ...claimLink(link, selection, "link"),
    ...listFollowerLinks({ followers }).flatMap((follower) => claimLink(follower, null, "followers")),
  ];
}

/** Describes a registration that stays on the host. Its previous priority is not recorded, and so is not restored. */
function describeKeptCandidate(path: string, { group }: AlternativesFacts): readonly string[] {
  const candidate = group?.candidates.get(path);
  return candidate === undefined ? [] : [`keeps ${path} registered with priority ${candidate.priority}`];
}

function readValues({
  settings,
  facts: { group, selected },
}: ReadRequest<AlternativesSettings, AlternativesFacts>): PartialValues<AlternativesSettings> {
  const candidate = group?.candidates.get(settings.path ?? selected ?? "");
  return {
    path: group?.isManual === false ? "(automatic mode)" : (selected ?? "(a broken link)"),
    priority: settings.priority === null ? null : candidate?.priority,
    followers: settings.followers === null ? null : candidate?.followers,
  };
}

/** Rejects a new group whose link belongs to another group, which update-alternatives(1) does not allow. */
function checkLinkIsFree({
  planned: { link },
  facts: { linkOwner },
  prior,
  context,
}: CheckRequest<AlternativesSettings, AlternativesFacts>): readonly Diagnostic[] {
  if (linkOwner === undefined || linkOwner.link !== link) return [];
  const error = errorAt(
    "link",
    "alternatives-link-in-use",
    "Link belongs to another alternatives group",
    `${link} is the link of the alternatives group "${excerpt(linkOwner.name)}". Set "name" to that group, or choose another link.`,
  );
  if (prior?.name !== linkOwner.name) return [error];
  // Changing the name deletes the old group only if the step registered its only alternative.
  return context?.ownership && hasRegistered(context.ownership, prior.path) && linkOwner.candidates.size === 1
    ? []
    : [markBlocking(error)];
}

/**
 * Describes the first link of the group whose path holds another object. update-alternatives would only warn about that
 * object if the link is new, and would overwrite the object if the link has moved.
 */
function describeOccupiedLink(
  { link, followers }: Pick<Planned<AlternativesSettings>, "link" | "followers">,
  { group, occupiedLinks }: AlternativesFacts,
): string | undefined {
  const links = [link ?? group?.link, ...listFollowerLinks({ followers })];
  const occupied = occupiedLinks.find((path) => links.includes(path));
  return occupied === undefined ? undefined : `${excerpt(occupied)} is not a symbolic link`;
}

function warnAboutOccupiedLink({
  planned,
  facts,
}: CheckRequest<AlternativesSettings, AlternativesFacts>): readonly Diagnostic[] {
  const problem = describeOccupiedLink(planned, facts);
  return problem === undefined ? [] : [{ ...pathConflictWarning(problem), attribute: at("link") }];
}

function checkCandidate({
  planned: { name, path, link },
  facts: { hasTool, group, names, isMissing },
}: PreconditionRequest<AlternativesSettings, AlternativesFacts>): Problems {
  if (!hasTool) return [missingProgramError("name", "update-alternatives")];
  const isSelectable = link !== null || (typeof path === "string" && group?.candidates.has(path));
  if (isSelectable && isMissing)
    return [
      dependingOn(
        ["existence"],
        errorAt(
          "path",
          "file-not-found",
          "File not found",
          `The program ${path} does not exist on the host. Install it in an earlier step, or correct the path.`,
        ),
      ),
    ];
  if (isSelectable) return [];
  if (group === undefined)
    return [
      errorAt(
        "name",
        "unknown-alternatives-group",
        "Unknown alternatives group",
        `The host has no alternatives group named "${name}".${didYouMean(name, names)} To create the group, set "link".`,
      ),
    ];
  if (typeof path !== "string") return [];
  const known = [...group.candidates.keys()].join(", ");
  return [
    errorAt(
      "path",
      "unknown-alternative",
      "Unknown alternative",
      `${path} is not a registered alternative for ${name}. The registered alternatives are ${known}. To register the program, set link = "${group.link}".`,
    ),
  ];
}

const alternativesOperation = (purpose: string, body: Script): Operation => ({
  do: "script",
  script: body,
  purpose,
  dedicatedChannel: true,
  isContained: true,
});

/**
 * Returns the arguments for `update-alternatives --install`, or undefined if the alternative is already registered with
 * the desired link, priority and secondary links.
 */
function buildInstallArguments(
  desired: Desired<AlternativesSettings>,
  path: string,
  group: AlternativesGroup | undefined,
): readonly string[] | undefined {
  const found = group?.candidates.get(path);
  const link = desired.link ?? group!.link;
  const priority = desired.priority ?? found?.priority ?? 50;
  const followers = knownEntries(desired.followers ?? found?.followers);
  if (
    link === group?.link &&
    isDeepStrictEqual(found, { priority, followers: Object.fromEntries(followers) })
  )
    return undefined;
  const followerArguments = followers.flatMap(([one, target]) => [
    "--slave",
    one,
    group?.followerNames.get(one) ?? posix.basename(one),
    target,
  ]);
  return [link, desired.name, path, String(priority), ...followerArguments];
}

function selectAlternative({
  desired,
  facts,
  ownership,
}: ApplyRequest<AlternativesSettings, AlternativesFacts>): readonly Operation[] {
  const { name } = desired;
  const { group, selected } = facts;
  const path = definiteValue(desired.path) ?? selected;
  if (path === undefined) return [];
  const install = buildInstallArguments(desired, path, group);
  const unregister = listPartNames(
    desired.link !== null && desired.path === path ? ownership.created : [],
    "candidate",
  )
    .filter((old) => old !== path && group?.candidates.has(old))
    .map((old) => script`update-alternatives --remove ${name} ${old}`);
  if (install === undefined && group?.isManual && selected === path && unregister.length === 0) return [];
  const problem = describeOccupiedLink(desired, facts);
  if (problem !== undefined)
    return [
      {
        do: "refuse",
        code: "link-change-blocked",
        dependsOn: ["inputs"],
        summary: "Cannot create the link",
        detail: describePathConflict(problem),
      },
    ];
  const links = [desired.link ?? group!.link, ...listFollowerLinks(desired)];
  // The script repeats the check, because a package step of the same run can install a file after the facts were read.
  const select = script`for link in ${links}; do
  if [ -e "$link" ] && ! [ -L "$link" ]; then printf '%s\n' "$link is not a symbolic link and will not be replaced. Remove or divert it first." >&2; exit 1; fi
done
${install === undefined ? script`:` : script`update-alternatives --install ${install}`} && update-alternatives --set ${name} ${path} || exit`;
  return [alternativesOperation(`select ${path} for ${name}`, lines([select, ...unregister]))];
}

function restoreAutomaticMode({
  prior,
  facts,
  ownership,
}: DeleteRequest<AlternativesSettings, AlternativesFacts>): readonly Operation[] {
  const { name, path } = prior;
  if (facts.group === undefined) return [];
  const unregisters =
    hasRegistered(ownership, path) &&
    prior.link !== null &&
    path !== null &&
    facts.group.candidates.has(path);
  if (!facts.group.isManual && !unregisters) return [];
  const unregister = unregisters ? script` && update-alternatives --remove ${name} ${path}` : script``;
  return [
    alternativesOperation(
      `return ${name} to automatic mode`,
      script`update-alternatives --auto ${name}${unregister}`,
    ),
  ];
}

/** Checks whether Conn3x registered a program for the step. */
const hasRegistered = ({ created }: Ownership, path: string | null): boolean =>
  path !== null && listPartNames(created, "candidate").includes(path);
