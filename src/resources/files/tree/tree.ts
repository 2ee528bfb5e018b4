/**
 * @module `conn3x_tree`: the contents of a directory of the controller, in a directory of the host.
 *
 * Faults of Ansible's `copy` and `synchronize` that it avoids: several round trips for each file that has not changed; rsync
 * needed at both ends; a slash at the end of the source that changes where everything goes; a change reported for the times of
 * a fresh checkout; the target directory given the mode and owner of the local one; files that stay after they left the source;
 * excluded files deleted.
 *
 * Reported in ansible/ansible#21513, #4899.
 */

import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { at } from "../../../values/path.ts";
import type { PlainObject } from "../../../values/plain.ts";
import { findKeyPathLockout } from "../../framework/accounts/key-path-lockout.ts";
import type { PlanContext, StepKind } from "../../framework/kind.ts";
import { lastingObstacle } from "../../framework/obstacles.ts";
import { importPath, namedOwners, pathId, resolvedPathId } from "../../framework/paths/settings.ts";
import { areKnown } from "../../framework/plain-settings.ts";
import type { Found } from "../../framework/reading.ts";
import { planNames, willBeRemoved } from "../directory/contents.ts";
import { purgedNames } from "../directory/purged-names.ts";
import { changedPaths, extraOf, observeTree } from "./compare.ts";
import { otherLeaves, type TreeFacts, type TreeSubject, treeFacts } from "./facts.ts";
import { besideFiles, manifestOf, planFiles, storedEntries } from "./manifest.ts";
import { operateTree, removeTree } from "./operate.ts";
import { treeSchema } from "./schema.ts";

export const treeKind: StepKind<TreeFacts, TreeSubject> = {
  role: "step",
  name: "tree",
  type: "conn3x_tree",
  example: `step "site" {
  tree {
    path    = "/srv/site"
    source  = "\${path.module}/site"
    exclude = [".git", "/uploads"]
    purge   = true
  }
}`,
  schema: treeSchema,
  id: resolvedPathId,
  imported: importPath,
  localTree: (config) =>
    areKnown(config, ["source", "exclude"])
      ? { path: String(config.source), exclude: (config.exclude ?? []) as readonly string[] }
      : undefined,
  facts: treeFacts,
  closer: otherLeaves,
  // A killed run may have left only the directories.
  isOurs: (facts, object, made) => made === true || hasAnyFile(facts, object),
  observe: observeTree,
  plan(diff, _, tree) {
    planFiles(diff, tree);
    planNames(diff, "purge", "extra");
  },
  planCheck: checkPlan,
  shown: {
    hidden: ["managed"],
    details: (before, after) => [...purgedNames(before, after), ...changedPaths(before, after)],
  },
  removes: (object, facts) => extraOf(facts, object).map(String).sort(),
  needs: namedOwners,
  exclusive: pathId.of,
  asFound: ["source"],
  operate: (want, found, prior) => operateTree(withEditedFiles(want, prior), found, prior),
  makesHolder: ({ state }) => state === "absent",
  remove: removeTree,
};

/** `drift { mode = "warn" }` leaves unchanged `files` to the host, but an edit of these settings is about them all the same. */
function withEditedFiles(want: PlainObject, prior: PlainObject = want): PlainObject {
  const isEdited = besideFiles.some((name) => want[name] !== null && want[name] !== prior[name]);
  return isEdited ? { ...want, files: want.files ?? prior.files ?? null } : want;
}

/** A directory without any of the files is only where they will go: they are then Conn3x's, and are removed with the step. */
function hasAnyFile({ entries }: TreeFacts, object: PlainObject): boolean {
  const files = [...manifestOf(object)].filter(([, { type }]) => type !== "directory");
  return files.length === 0 || files.some(([name]) => entries.has(name));
}

function checkPlan(
  object: PlainObject,
  found: Found<TreeFacts>,
  around?: PlanContext,
): readonly Diagnostic[] {
  if (!areKnown(object, ["files", "follow"]) || found.state === "absent") return [];
  const [first] = operateTree(object, found, around?.prior);
  const copied = storedEntries(around?.prior ?? {});
  const extra = found.state === "present" ? extraOf(found.facts, object).map(String) : [];
  return [
    ...(first?.do === "refuse" ? [lastingObstacle("path", first.code, first.summary, first.detail)] : []),
    ...(found.state === "present" ? findLockouts(object, found.facts, around) : []),
    ...willBeRemoved(object, extra.filter((name) => !copied.has(name)).sort(), "exclude"),
  ];
}

/** `owner` and the modes also apply to existing entries, such as `.ssh` in a tree of dotfiles. */
const findLockouts = (
  object: PlainObject,
  { entries }: TreeFacts,
  around?: PlanContext,
): readonly Diagnostic[] =>
  [...manifestOf(object)].flatMap(([name, entry]) => {
    const existing = entries.get(name);
    if (existing === undefined || (entry.type !== "file" && entry.type !== "directory")) return [];
    const want = {
      path: `${String(object.path)}/${name}`,
      owner: object.owner ?? null,
      mode: entry.mode ?? null,
    };
    return findKeyPathLockout(want, existing, around).map((warning) => ({
      ...warning,
      attribute: at("path"),
    }));
  });
