/**
 * @module `conn3x_git`: a checkout of a Git repository.
 *
 * Faults of Ansible's `git` and its like that it avoids (test/e2e/software/git.test.ts): `depth` fails with a tag or a commit
 * (ansible#21316, #9754); an annotated tag is "changed" on every run; local commits are lost silently (#83367); "dubious
 * ownership", or a user's hooks run as root; the signature is verified after the files are in place; another commit is deployed
 * than the one that was reviewed.
 */

import { type Diagnostic, warningDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { didYouMean } from "../../../diagnostics/nearest.ts";
import { script } from "../../../host/shell/script.ts";
import type { ResourceDiff } from "../../../revision/resource-diff.ts";
import { at } from "../../../values/path.ts";
import type { PlainObject } from "../../../values/plain.ts";
import { enter } from "../../framework/directories/enter.ts";
import { removeWithContents } from "../../framework/directories/remove-tree.ts";
import { changesAny, driftDetails, shortened } from "../../framework/drift-list.ts";
import type { StepKind } from "../../framework/kind.ts";
import { guarded, lastingObstacle } from "../../framework/obstacles.ts";
import { type Operation, reportKept } from "../../framework/operation.ts";
import { inTheWay } from "../../framework/paths/in-the-way.ts";
import { importPath, namedOwners, pathId, resolvedPathId, setting } from "../../framework/paths/settings.ts";
import { refuseSquatted } from "../../framework/paths/squatted.ts";
import { missingProgram } from "../../framework/programs.ts";
import type { Detail } from "../../framework/shown.ts";
import { asOwner, otherOwner, otherOwnerWarning, runAsOwner } from "../shared/as-owner.ts";
import { isEdited, timeoutOf } from "../shared/settings.ts";
import { checkOut } from "./check-out.ts";
import { type Checkout, type GitFacts, type GitSubject, gitFacts, remoteReferences } from "./facts.ts";
import { isDisposable } from "./is-disposable.ts";
import { gitSchema, isCommit } from "./schema.ts";

export const gitKind: StepKind<GitFacts, GitSubject> = {
  role: "step",
  name: "git",
  type: "conn3x_git",
  example: `step "code" {
  git {
    url   = "https://example.com/shop.git"
    ref   = "v2.1.0"
    path  = "/srv/shop"
    depth = 1
    owner = "www-data"
  }
}`,
  schema: gitSchema,
  id: resolvedPathId,
  dataLoss: { location: "the checkout" },
  shown: {
    details: checkoutDetails,
    drift: ({ upstream }) => (upstream === null ? undefined : "its branch has moved"),
    removal: ({ on_remove: asked }) =>
      asked === "delete" ? undefined : "is removed if it has no local files or commits",
  },
  imported: importPath,
  facts: gitFacts,
  closer: remoteReferences,
  isOurs: ({ checkout }) => checkout !== undefined,
  observe: observeGit,
  plan: planGit,
  needs: namedOwners,
  asFound: ["path", "url"],
  exclusive: pathId.of,
  ...guarded<GitFacts>({
    noun: "checkout",
    obstacles,
    planCheck: (want, facts) => [
      ...unknownRef(want, facts),
      ...editedFiles(want, facts),
      ...otherOwnerWarning(want, facts.checkout?.owner),
    ],
    operate: operateGit,
    remove: removeGit,
  }),
};

function checkoutDetails(before: PlainObject, after: PlainObject): readonly Detail[] {
  const short = (value: unknown) => (isCommit(value) ? value.slice(0, 12) : String(value ?? "none"));
  const moved = ["branch", "commit"].filter((name) => name in before && before[name] !== after[name]);
  return [
    ...moved.map((name): Detail => ["~", `${name} ${short(before[name])} -> ${short(after[name])}`]),
    ...driftDetails("modified")(before, after),
  ];
}

const modifiedIn = (checkout: Checkout, object: PlainObject): readonly string[] => [
  ...otherOwner(object, checkout.owner),
  ...(object.local_changes === "keep"
    ? []
    : [...checkout.editedFiles, ...(object.submodules === false ? [] : checkout.staleSubmodules)]),
];

function observeGit({ checkout, remote }: GitFacts, object: PlainObject): PlainObject {
  if (checkout === undefined) return object;
  const { url, commit, branch } = checkout;
  const latest = remote?.get(`refs/heads/${String(object.branch)}`) ?? null;
  const upstream = latest === object.commit ? null : latest;
  return { ...object, url, commit, branch, upstream, modified: shortened(modifiedIn(checkout, object)) };
}

function planGit(diff: ResourceDiff): void {
  const ref = diff.get("ref");
  const isRetargeted = changesAny(diff, ["url", "ref"]);
  if (!isRetargeted && diff.isTheirs("path")) return;
  diff.setNew("upstream", null);
  diff.setNew("modified", []);
  if (isCommit(ref)) {
    diff.setNew("commit", ref);
    diff.setNew("branch", null);
  } else if (isRetargeted) {
    diff.setNewComputed("commit");
    diff.setNewComputed("branch");
  } else {
    const upstream = diff.get("update") === false ? null : diff.prior("upstream");
    if (diff.isKnown("update")) diff.setNew("commit", upstream ?? diff.lastApplied("commit"));
    else diff.setNewComputed("commit");
    diff.setNew("branch", diff.lastApplied("branch"));
  }
}

function obstacles(object: PlainObject, { hasGit, isOccupied }: GitFacts): readonly Diagnostic[] {
  if (isOccupied) return [inTheWay(`${String(object.path)} is neither a checkout nor an empty directory`)];
  return hasGit ? [] : [missingProgram("url", "git")];
}

function unknownRef({ ref }: PlainObject, { remote }: GitFacts): readonly Diagnostic[] {
  if (remote === undefined || typeof ref !== "string" || remote.has(ref)) return [];
  const names = [...remote.keys()].map((name) => name.replace(/^refs\/(heads|tags)\//, ""));
  if (names.includes(ref)) return [];
  const hint = /^[0-9a-f]{7,}$/i.test(ref)
    ? " A commit must be given with all of its digits, in lower case."
    : didYouMean(ref, names);
  return [
    lastingObstacle(
      "ref",
      "unknown-git-ref",
      "No such branch or tag",
      `The repository has no branch or tag "${ref}".${hint}`,
    ),
  ];
}

/** A warning: an edit on one host must not keep a whole fleet from being planned. */
function editedFiles(object: PlainObject, { checkout }: GitFacts): readonly Diagnostic[] {
  const files = checkout?.editedFiles ?? [];
  if (files.length === 0 || (object.local_changes ?? "refuse") !== "refuse") return [];
  const detail = `Edited in ${String(object.path)}: ${shortened(files).join(", ")}. The step fails rather than overwrite them, unless local_changes is "discard" or "keep".`;
  return [
    warningDiagnostic("git-local-changes", "Checkout has local changes", detail, {
      attribute: at("local_changes"),
    }),
  ];
}

function operateGit(want: PlainObject, facts: GitFacts, prior?: PlainObject): readonly Operation[] {
  const path = String(want.path);
  const { checkout } = facts;
  const squatted = refuseSquatted(path, checkout?.squatter, setting(want, "owner"));
  if (squatted !== undefined) return [squatted];
  const staysOnTarget = checkout?.url === want.url && !isEdited(want, prior, ["ref"]);
  // With drift mode "warn" the commit is left as it is found.
  const target =
    staysOnTarget && want.modified === null
      ? { ...want, commit: checkout!.commit, branch: checkout!.branch }
      : want;
  if (
    checkout !== undefined &&
    isAsWanted(checkout, target) &&
    !isEdited(want, prior, ["signed_by", "owner", "submodules"])
  )
    return [];
  return [
    {
      do: "script",
      script: runAsOwner(want, checkOut(target)),
      purpose: `check out ${path}`,
      own: true,
      timeout: timeoutOf(want),
      work: `git ${path}`,
    },
  ];
}

const isAsWanted = (checkout: Checkout, want: PlainObject): boolean =>
  (["url", "commit", "branch"] as const).every((name) => checkout[name] === want[name]) &&
  (want.modified === null || modifiedIn(checkout, want).length === 0);

function removeGit(prior: PlainObject, facts: GitFacts): readonly Operation[] {
  const path = String(prior.path);
  if (facts.checkout === undefined) return [];
  const ifDisposable = script`(${enter(path, true)}
${asOwner}
c3x_find_owner
c3x_as_user ${isDisposable.text} >/dev/null) || { ${reportKept}; exit; }
${removeWithContents(path)}`;
  const remove = prior.on_remove === "delete" ? removeWithContents(path) : ifDisposable;
  return [
    { do: "script", script: remove, purpose: `remove the checkout ${path}`, own: true, work: `git ${path}` },
  ];
}
