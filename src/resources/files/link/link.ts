/**
 * @module The `conn3x_link` step, which manages a symbolic or hard link.
 *
 * It avoids these problems of similar tools:
 * - The new link is created inside the directory that the old link points to.
 * - An existing file at the path is overwritten without an explicit setting.
 * - A hard link keeps the old content after its target has been replaced.
 * - An existing hard link fails the second run (ansible/ansible#3830), or cannot be changed to a symbolic link (#5282).
 */

import type { Claim } from "../../framework/index.ts";
import {
  type ApplyRequest,
  type CheckRequest,
  checkUnitsLeftRunning,
  claimLink,
  claimPath,
  claimUnitState,
  type DeleteRequest,
  defineStep,
  definiteValue,
  describePathConflict,
  errorAt,
  type FailureCause,
  hasUnknown,
  knownStrings,
  listOldValues,
  makeLink,
  type Operation,
  type PartialValues,
  type Planned,
  type Problems,
  pathBatch,
  pathConflictWarning,
  pathId,
  pathImport,
  pathKey,
  pathLock,
  propertyKey,
  type ReadRequest,
  type Refusal,
  refuseUnreadablePath,
  removeLinkAt,
  reportKept,
  type ValidateRequest,
} from "../../framework/index.ts";
import { describeEntry, type LinkFacts, linkQuery } from "./facts.ts";
import { type LinkSettings, linkSettings } from "./schema.ts";

export const linkKind = defineStep({
  name: "link",
  description:
    "Manages a symbolic or hard link. The target of a symbolic link does not have to exist. Missing parent directories are created with mode `0755`. Inside a user's directory, that user owns them.",
  example: `step "current" {
  link {
    path   = "/srv/current"
    target = "releases/42"
  }
}`,
  settings: linkSettings,
  validate: checkHardLinkTarget,
  occupies: {
    id: pathId,
    lock: pathLock,
    reach: "paths",
    claims({ settings: { path, target, kind } }) {
      if (hasUnknown(kind)) return claimPath(path, {});
      if (kind === "hard") {
        // Files are written atomically, so new content gets a new inode.
        const inode = knownStrings([target]).map(
          (one): Claim => ({ key: propertyKey(pathKey(one), "content"), role: "needs", setting: "target" }),
        );
        return [...claimPath(path, { type: "file" }), ...inode];
      }
      const unit = /^\/etc\/systemd\/system\/([^/]+)$/.exec(path)?.[1];
      return [
        ...claimLink(path, target, "path", "target"),
        ...(unit !== undefined && target === "/dev/null"
          ? claimUnitState(unit, { masked: true }, "target")
          : []),
      ];
    },
  },
  read: {
    query: linkQuery,
    absent: null,
    // A hard link that Conn3x created has drifted if it no longer shares the inode of its target.
    exists: ({ facts: { kind }, settings, wasCreated }) =>
      kind === "link" ||
      kind === "same" ||
      (kind === "file" && settings.kind === "hard" && wasCreated === true),
    values: readValues,
    onFailure: refuseUnreadablePath(
      (problem, cause) => refuse("create", problem, cause),
      (problem, cause) => refuse("remove", problem, cause),
    ),
  },
  plan: {
    check: warnAboutConflictingEntry,
    sideEffects: ({ planned, facts, changes }) =>
      willChange(planned, facts) &&
      // The diff of an edited target already shows the old link.
      !(facts.kind === "link" && listOldValues(changes, "target").some((old) => old === facts.target)) &&
      getReplaceableType(planned, facts) !== "nothing"
        ? { text: [`${facts.kind === "link" ? "replaces" : "removes"} ${describeEntry(facts)} at this path`] }
        : undefined,
  },
  publicSettings: { names: ["target"], place: "the target of a link" },
  apply: setLink,
  delete: removeLink,
  removal: {
    checkLeftovers: ({ prior }) => checkUnitsLeftRunning(prior.path),
    describe: ({ prior, facts }) =>
      facts.kind === "link" || facts.kind === "same"
        ? []
        : [`keeps ${prior.path}, because it is no longer a link`],
  },
  import: pathImport,
  execution: { batch: pathBatch },
});

function checkHardLinkTarget({ config }: ValidateRequest<LinkSettings>): Problems {
  const target = definiteValue(config.target);
  if (config.kind !== "hard" || target === undefined || target.startsWith("/")) return undefined;
  const detail =
    'The target of a hard link must be an absolute path. Set "target" to a path that starts with "/".';
  return [errorAt("target", "relative-link-target", "Invalid hard link target", detail)];
}

/** The placeholder that is reported as `target` if a hard link no longer shares the inode of its configured target. */
const differentFilePlaceholder = "(a different file)";

function readValues({ facts }: ReadRequest<LinkSettings, LinkFacts>): PartialValues<LinkSettings> {
  if (facts.kind === "link") return { kind: "symbolic", target: facts.target };
  return { kind: "hard", target: facts.kind === "same" ? undefined : differentFilePlaceholder };
}

function setLink({
  desired,
  facts,
  prior,
}: ApplyRequest<LinkSettings, LinkFacts | null>): readonly Operation[] {
  if (facts === null) return [makeLink(desired, "new")];
  if (isUpToDate(desired, facts)) return [];
  const replaced = getReplaceableType(desired, facts, prior);
  if (replaced === "nothing") return [refuse("create", `${desired.path} is ${describeEntry(facts)}`)];
  return [makeLink(desired, replaced)];
}

/**
 * Returns the type of the existing file at the link's path, or "nothing" if it must not be overwritten. Symbolic links
 * and a hard link that this step created can always be overwritten. Regular files and empty directories require
 * `force`.
 */
function getReplaceableType(
  settings: Planned<LinkSettings>,
  { kind }: LinkFacts,
  prior?: { readonly kind?: unknown },
): "link" | "file" | "directory" | "nothing" {
  if (kind === "link" || kind === "same") return "link";
  const isOwnHardLink = prior !== undefined && (settings.kind === "hard" || prior.kind === "hard");
  if (kind === "file" && (isOwnHardLink || settings.force === true)) return "file";
  return kind === "empty" && settings.force === true ? "directory" : "nothing";
}

const isUpToDate = ({ kind, target }: Planned<LinkSettings>, facts: LinkFacts): boolean =>
  kind === "hard" ? facts.kind === "same" : facts.kind === "link" && facts.target === target;

/** Checks whether the apply will change the link. Returns false if a setting is still unknown. */
const willChange = (planned: Planned<LinkSettings>, facts: LinkFacts): boolean =>
  !hasUnknown([planned.target, planned.kind, planned.force]) && !isUpToDate(planned, facts);

function warnAboutConflictingEntry({
  planned,
  facts,
  context,
}: CheckRequest<LinkSettings, LinkFacts | null>): Problems {
  if (facts === null || !willChange(planned, facts)) return undefined;
  const prior = context?.prior?.path === planned.path ? context.prior : undefined;
  if (getReplaceableType(planned, facts, prior) !== "nothing") return undefined;
  return [pathConflictWarning(`${planned.path} is ${describeEntry(facts)}`)];
}

/**
 * Returns the operations that remove the link on destroy. If a regular file or directory has since replaced the link,
 * it is left in place.
 */
function removeLink({ prior, facts }: DeleteRequest<LinkSettings, LinkFacts | null>): readonly Operation[] {
  const purpose = `remove the link ${prior.path}`;
  const isHard = prior.kind === "hard";
  if (facts?.kind === "file" && isHard)
    return [{ do: "script", script: reportKept, purpose, dedicatedChannel: false }];
  if (facts?.kind !== "link" && facts?.kind !== "same") return [];
  return [{ do: "script", script: removeLinkAt(prior.path, isHard), purpose, dedicatedChannel: false }];
}

const refuse = (verb: "create" | "remove", problem: string, cause?: FailureCause): Refusal => ({
  do: "refuse",
  code: "link-change-blocked",
  dependsOn: ["inputs"],
  summary: `Cannot ${verb} the link`,
  detail: describePathConflict(problem, cause),
});
