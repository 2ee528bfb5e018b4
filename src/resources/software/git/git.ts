/**
 * @module Defines `conn3x_git`, which manages a checkout of a Git repository.
 *
 * It avoids these bugs of Ansible's `git` module and similar tools (see test/e2e/software/git.test.ts):
 * - `depth` fails with a tag or a commit (ansible#21316, #9754).
 * - An annotated tag is reported as changed on every run.
 * - Local commits are silently lost (#83367).
 * - Git fails with "dubious ownership", or a user's hooks run as root.
 * - The signature is verified only after the files are in place.
 * - The deployed commit differs from the one that was reviewed.
 */

import {
  type ApplyRequest,
  at,
  claimPath,
  claimSettings,
  claimUnlistedFiles,
  type Desired,
  type Diagnostic,
  type Displayed,
  defineStep,
  definiteValue,
  dependingOn,
  describeEach,
  describeLaterEdits,
  didYouMean,
  excerpt,
  getPathKey,
  hasAnyChange,
  listRevertedDrift,
  type ModifyRequest,
  missingProgramError,
  needEmptyDirectory,
  type Operation,
  type PartialValues,
  type PlanDetail,
  type Planned,
  type PreconditionRequest,
  type PrefetchRequest,
  type Problems,
  pathConflictWarning,
  pathImport,
  pathLock,
  persistentErrorAt,
  type ReadRequest,
  realPathId,
  reportReadFailure,
  requireOwnerAndGroup,
  type Script,
  type Stored,
  script,
  truncateDriftList,
  warningDiagnostic,
} from "../../framework/index.ts";
import { fileIsPresent, prefetchOperation } from "../shared/prefetch.ts";
import { describeOwnerMismatch, runAsOwner, warnAboutOwner } from "../shared/run-as-owner.ts";
import { getTimeout, isEdited } from "../shared/settings.ts";
import { checkOut } from "./check-out.ts";
import { gitDelivery, listEditedFiles } from "./delivery.ts";
import { type GitCheckoutStatus, type GitFacts, gitFacts } from "./facts.ts";
import { listCheckoutFiles } from "./list-files.ts";
import { remoteReferences, warnOfMovedRef, warnOfUnreadableRemote } from "./remote.ts";
import { deleteCheckout, describeRemoval, withLocalWork } from "./remove.ts";
import { type GitSettings, gitSettings, isCommit } from "./schema.ts";

export const gitKind = defineStep({
  name: "git",
  description:
    "Manages a checkout of a Git repository. If the remote branch has new commits, the plan shows the latest commit, and the apply checks out exactly that commit. Untracked and ignored files are never overwritten, so the step fails if the new commit has a file at the same path. When you remove the step, a checkout that contains local work is kept, unless `on_remove` is `delete`. Local work means modified, untracked or ignored files, local commits, stashes and linked worktrees, including those in submodules. A file that differs only by Git's own conversions, such as `eol` in `.gitattributes`, is not modified. If the checkout's owner is root or the login, only trusted users may be able to modify the checkout directory, `.git` and the submodules. Other directories in such a checkout may belong to other users, as long as an update does not write to them. An update that discards local edits is treated as writing to every directory that contains tracked files.",
  example: `step "code" {
  git {
    url   = "https://git.example.org/shop.git"
    ref   = "v2.1.0"
    path  = "/srv/shop"
    depth = 1
    owner = "www-data"
  }
}`,
  settings: gitSettings,
  occupies: {
    id: realPathId,
    lock: pathLock,
    reach: "paths",
    claims: ({ settings, realNames, isNew }) => [
      ...claimSettings(getPathKey("checkout", settings.path, realNames), {
        ref: settings.ref,
        submodules: settings.submodules,
        owner: settings.owner ?? undefined,
      }),
      ...claimPath(settings.path, { type: "directory", followsLinks: true }),
      {
        ...claimUnlistedFiles(settings.path, "checkout", "modified"),
        remedy: 'Set local_changes = "keep" for the checkout, or use another path.',
      },
      ...(isNew ? [needEmptyDirectory(settings.path)] : []),
      ...requireOwnerAndGroup(settings),
    ],
  },
  read: {
    query: gitFacts,
    followUp: withLocalWork(remoteReferences),
    exists: ({ facts }) => facts.checkout !== undefined,
    values: readValues,
    warnings: warnOfMovedRef,
    differences: {
      upstream: ({ found: { upstream } }) =>
        typeof upstream === "string"
          ? [{ text: `The remote branch now points to commit ${excerpt(upstream)}.` }]
          : [],
      modified: ({ found }) =>
        describeEach(
          found.modified,
          (change) => `The checkout has a local change: ${change}.`,
          "The checkout has local changes.",
        ),
    },
    onFailure: reportReadFailure("checkout"),
  },
  preconditions: checkPathAndGit,
  plan: {
    modify: planGit,
    check: ({ planned, facts, meetsPreconditions }) =>
      meetsPreconditions
        ? [
            ...checkRef(definiteValue(planned.ref), facts),
            ...warnOfUnreadableRemote(facts),
            ...warnAboutEdits(planned, facts),
            ...warnAboutOwner(planned, facts.checkout?.owner),
          ]
        : [],
  },
  publicSettings: {
    names: ["url"],
    place: "the arguments of git",
    advice: 'Use "login_password" for a token.',
  },
  apply: applyCheckout,
  delete: deleteCheckout,
  removal: { dataLoss: { location: "the checkout" }, describe: describeRemoval },
  import: pathImport,
  delivery: { ...gitDelivery, listFiles: ({ settings, facts }) => listCheckoutFiles(settings, facts) },
  execution: { prefetch },
  display: {
    details: ({ before, after }) => describeChanges(before, after),
    drift: ({ settings }) => (settings.upstream === null ? undefined : "the remote branch has moved"),
    removal: ({ settings }) =>
      settings.on_remove === "delete" ? undefined : "is removed if it has no local files or commits",
  },
});

function describeChanges(
  before: Displayed<GitSettings>,
  after: Displayed<GitSettings>,
): readonly PlanDetail[] {
  const short = (value: string | null | undefined) =>
    isCommit(value) ? value.slice(0, 12) : (value ?? "none");
  const moved = (["branch", "commit"] as const).filter(
    (name) => name in before && before[name] !== after[name],
  );
  return [
    ...moved.map((name): PlanDetail => ["~", `${name} ${short(before[name])} -> ${short(after[name])}`]),
    ...listRevertedDrift(before.modified, after.modified),
    ...describeLaterEdits(before, after),
  ];
}

const listDrift = (
  checkout: GitCheckoutStatus,
  settings: Pick<Stored<GitSettings>, "owner" | "local_changes" | "submodules">,
): readonly string[] => [
  ...describeOwnerMismatch(settings.owner, checkout.owner),
  ...listEditedFiles(checkout, "outdated"),
  ...(settings.local_changes === "keep"
    ? []
    : [...listEditedFiles(checkout, undefined), ...(settings.submodules ? checkout.staleSubmodules : [])]),
];

function readValues({
  facts: { checkout, remote },
  settings,
}: ReadRequest<GitSettings, GitFacts>): PartialValues<GitSettings> {
  if (checkout === undefined) return {};
  const { url, commit, branch } = checkout;
  const latest = remote?.get(`refs/heads/${settings.branch}`) ?? null;
  const upstream = latest === settings.commit ? null : latest;
  return { url, commit, branch, upstream, modified: truncateDriftList(listDrift(checkout, settings)) };
}

function planGit({ diff }: ModifyRequest<GitSettings>): void {
  const ref = diff.get("ref");
  const isRetargeted = hasAnyChange(diff, ["url", "ref"]);
  if (!isRetargeted && diff.isIgnored("path")) return;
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

function checkPathAndGit({
  planned,
  facts: { hasGit, isOccupied },
}: PreconditionRequest<GitSettings, GitFacts>): Problems {
  if (isOccupied)
    return [pathConflictWarning(`${planned.path} is neither a checkout nor an empty directory`)];
  return hasGit ? [] : [missingProgramError("url", "git")];
}

function checkRef(ref: string | undefined, { remote }: GitFacts): readonly Diagnostic[] {
  if (remote === undefined || ref === undefined || remote.has(ref)) return [];
  const names = [...remote.keys()].map((name) => name.replace(/^refs\/(heads|tags)\//, ""));
  if (names.includes(ref)) return [];
  const hint = /^[0-9a-f]{7,}$/i.test(ref)
    ? " To select a commit, use its full hash in lowercase."
    : didYouMean(ref, names);
  return [
    persistentErrorAt(
      "ref",
      "unknown-git-ref",
      "Unknown Git branch or tag",
      `The repository has no branch or tag named "${ref}".${hint}`,
    ),
  ];
}

/**
 * Reports locally edited files. The diagnostic is a warning while the plan also changes other hosts, so that they can
 * proceed. Otherwise the core turns it into an error.
 */
function warnAboutEdits(planned: Planned<GitSettings>, { checkout }: GitFacts): readonly Diagnostic[] {
  const files = checkout === undefined || checkout.isInterrupted ? [] : listEditedFiles(checkout, undefined);
  if (files.length === 0 || (planned.local_changes ?? "refuse") !== "refuse") return [];
  const detail = `These files in ${planned.path} were edited on the host: ${truncateDriftList(files).join(", ")}. The step will fail rather than overwrite them. To continue, set local_changes to "discard" or "keep".`;
  return [
    dependingOn(
      ["inputs"],
      warningDiagnostic("git-local-changes", "Checkout has local changes", detail, {
        attribute: at("local_changes"),
      }),
    ),
  ];
}

function applyCheckout(request: ApplyRequest<GitSettings, GitFacts>): readonly Operation[] {
  const { desired, facts } = request;
  const { path } = desired;
  const { checkout } = facts;
  const staysOnTarget = checkout?.url === desired.url && !isEdited(request, ["ref"]);
  // If drift is only reported and not corrected (drift mode "warn"), keep the commit that is currently checked out,
  // unless `url` or `ref` has changed.
  const target =
    staysOnTarget && desired.modified === null
      ? { ...desired, commit: checkout!.commit, branch: checkout!.branch }
      : desired;
  const needsCheck =
    (desired.signed_by !== null && isEdited(request, ["signed_by"])) ||
    (isEdited(request, ["owner", "submodules"]) &&
      checkout !== undefined &&
      listDrift(checkout, { ...desired, local_changes: null }).length > 0);
  // Only the checkout script can verify the signature of another tag on the same commit.
  const resolved =
    target.commit === null && desired.signed_by === null
      ? { ...target, ...resolveRef(desired.ref, facts) }
      : target;
  if (checkout !== undefined && isUpToDate(checkout, resolved) && !needsCheck) return [];
  return [
    {
      do: "script",
      script: runAsOwner(desired, checkOut(target, checkout, request.prefetched)),
      purpose: `check out ${path}`,
      dedicatedChannel: true,
      timeout: getTimeout(desired),
      work: `git ${path}`,
    },
  ];
}

/**
 * Ends the prefetch if the step would run Git as the owner of a directory, whose credentials root may lack. The prefetch must
 * not switch to that user, because another user can change the path in the meantime.
 */
const skipInUserDirectory = (path: string): Script => script`nearest=${path}
while ! [ -d "$nearest/" ]; do nearest=\${nearest%/*}; done
[ -O "$nearest/" ] || [ "$(id -u)" != 0 ] || exit 0`;

function prefetch(request: PrefetchRequest<GitSettings>): readonly Operation[] {
  const { desired, directory, followsChanges } = request;
  const { url, owner } = desired;
  // An earlier step often creates or fills a repository on the host.
  if (followsChanges && /^(\/|file:)/.test(url)) return [];
  return [
    prefetchOperation(request, {
      fetch: script`${owner === null ? skipInUserDirectory(desired.path) : script`chmod go+x . || exit`}
mkdir content && (${runAsOwner({ path: `${directory}/content`, owner }, checkOut(desired, undefined))}
) || exit`,
      prerequisites: [
        script`c3x_has git`,
        ...(owner === null ? [] : [script`id -- ${owner} >/dev/null 2>&1`]),
        ...fileIsPresent(desired.ssh_key_file),
      ],
      isPinned: isCommit(desired.ref),
    }),
  ];
}

/** Returns the commit and branch that `ref` selects, if the list of remote references leaves no doubt. */
function resolveRef(ref: string | null, { remote, defaultBranch }: GitFacts) {
  const names = ref === null ? [`refs/heads/${defaultBranch}`] : [`refs/heads/${ref}`, `refs/tags/${ref}`];
  const matches = [...(remote ?? [])].filter(([name]) => names.includes(name));
  if (matches.length !== 1) return undefined;
  const [name, commit] = matches[0]!;
  return { commit, branch: /^refs\/heads\/(.*)/.exec(name)?.[1] ?? null };
}

const isUpToDate = (checkout: GitCheckoutStatus, desired: Desired<GitSettings>): boolean =>
  (["url", "commit", "branch"] as const).every((name) => checkout[name] === desired[name]) &&
  (desired.modified === null || listDrift(checkout, desired).length === 0);
