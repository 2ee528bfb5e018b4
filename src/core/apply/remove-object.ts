/** @module Deletes the object of a removed step from its host: it reads the object, decides on the operations and runs them. */

import { type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { script } from "../../host/shell/script.ts";
import { listDirectories } from "../../model/created-keys.ts";
import { getFacts, type ReadResult } from "../../resources/framework/fact-query.ts";
import { formatId } from "../../resources/framework/instance-id.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import {
  type CommandResponse,
  keptResponse,
  type Operation,
  type ScriptOperation,
} from "../../resources/framework/operation.ts";
import { buildDeleteOperations } from "../../resources/framework/step-lifecycle.ts";
import { decideRemoval, type RemovalEvidence } from "../../revision/decide-removal.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { changeHost } from "../change/change-host.ts";
import type { HostChange } from "../change/host-change.ts";
import { requestCopies } from "../copies/request-copies.ts";
import { isGuardedObject, rollBackAbandoned } from "../guards/abandoned-change.ts";
import { findChangeToProtect } from "../guards/change-to-protect.ts";
import { declaresGrants, getRemovalEvidence } from "../objects/object-removal.ts";
import { readRemovalFacts } from "../objects/removal-facts.ts";
import { performOperations } from "../operations/perform-operations.ts";
import { waitForEarlierCommands } from "../operations/still-running-commands.ts";
import { releaseClaimedFile } from "../ownership/claiming-package.ts";
import { releaseDirectories, removeUnusedDirectories } from "../ownership/created-directories.ts";
import { getRemovalOwnership, isWrittenByAnother } from "../ownership/get-ownership.ts";
import { getHostRecord, listClaimsOnHost, recordGone } from "../ownership/step-scope.ts";
import { recordLeftVersions } from "../restore/index.ts";
import { type FileRevocation, prepareRevocation, selectOperations } from "../revocation/file-revocation.ts";
import { decodePlanned } from "../stored/planned-private-data.ts";
import { lastApplied, type PrivateData } from "../stored/private-data.ts";
import { withRecoveredSecrets } from "../stored/write-only-settings.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { assertNotStopped, withStepLocks } from "./apply-lock.ts";
import { changeObject } from "./change-object.ts";
import { repeatOnConflict } from "./repeat-on-conflict.ts";
import { getPlannedRemovals, withExplicitSettingsOnly } from "./resource-hook-inputs.ts";
import { verifyRemoval } from "./verify-object.ts";

export interface Removal extends HostChange {
  readonly kind: StepKind;
  readonly prior: PlainObject;
  readonly data: PrivateData;
  /** See `RevocationRequest.declared`. */
  readonly declared?: FileRevocation["declared"] | undefined;
  /** Receives the result of each read. */
  readonly onRevocation?: (revocation: FileRevocation | undefined) => void;
}

/**
 * Undefined if the object is gone. Otherwise, the warnings about it. There are none if a package, an application or another
 * instance now has it.
 */
export type RemovalResult = readonly Diagnostic[] | undefined;

interface RemovalRead {
  readonly found: ReadResult<unknown>;
  /** The private data without the files that a package has claimed. */
  readonly owned: PrivateData;
  readonly revocation: FileRevocation | undefined;
}

/** Runs `work` with the locks of some removals on one host. */
export const withRemovalLocks = <T>(removals: readonly Removal[], work: () => Promise<T>): Promise<T> =>
  withStepLocks(
    removals.map((one) => [one, one.prior, listClaimsOnHost(one, one.request.prior)]),
    work,
  );

/** Deletes one managed object, such as a file, from the host. */
export const removeAlone = (scope: Removal): Promise<RemovalResult> =>
  withRemovalLocks([scope], () => repeatOnConflict(scope.context.stopping, () => removeLocked(scope)));

async function removeLocked(scope: Removal): Promise<RemovalResult> {
  const { context, prior, data, request, session, progress } = scope;
  assertNotStopped(context);
  if (isWrittenByAnother(scope, request.prior)) return [];
  await rollBackBeforeRemoval([scope]);
  const decide = () => readRemoval(scope).then((read) => read && buildRemovalOperations(scope, read));
  const first = await decide();
  if (first === undefined) return [];
  const hasWaited = await waitForEarlierCommands(session, first, progress);
  const decided = hasWaited ? await decide() : first;
  if (decided === undefined) return [];
  // An automatic rollback restores files into their directories, which must therefore outlast a protected change.
  const mayAppend = hasDirectories(data) && (await findChangeToProtect(scope, prior, decided)) === undefined;
  const { operations, finish } = beginRemoval(scope, decided, mayAppend);
  return finish(changeObject(scope, prior, operations));
}

const hasDirectories = ({ created }: PrivateData): boolean => listDirectories(created).length > 0;

/** Rolls back the unconfirmed change of a killed run, if it can concern one of the objects. */
export async function rollBackBeforeRemoval(removals: readonly Removal[]): Promise<void> {
  const guarded = await Promise.all(removals.map((one) => isGuardedObject(one, one.prior)));
  if (guarded.includes(true)) await rollBackAbandoned(removals[0]!);
}

/** Reads an object before its removal. Returns undefined if it must stay. */
export async function readRemoval(scope: Removal): Promise<RemovalRead | undefined> {
  const { context, kind, prior, data, request, session } = scope;
  const [found, owned, facts] = await Promise.all([
    context.facts.read(session, kind, prior, "remove"),
    releaseClaimedFile(context, session, kind, prior, data),
    readRemovalFacts(
      scope,
      { prior: request.prior, isRecreated: request.isRecreated, isReplacedInPlace: request.keepsAccess },
      data,
    ),
  ]);
  // The read may have revealed that another step has written the same file through a symlink.
  const claimant = isWrittenByAnother(scope, request.prior) ? "shared" : undefined;
  const evidence: RemovalEvidence = { ...getRemovalEvidence(kind, prior, data), claimant, facts };
  if (decideRemoval(evidence).outcome === "keep") return undefined;
  const revocation = await prepareRevocation(
    scope,
    { ...request, data, evidence, declared: scope.declared },
    "remove",
  );
  scope.onRevocation?.(revocation);
  return { found, owned, revocation };
}

/** Returns the operations that remove an object. */
export async function buildRemovalOperations(
  scope: Removal,
  { found, owned, revocation }: RemovalRead,
): Promise<readonly Operation[]> {
  const { context, kind, data, request } = scope;
  // Use the last applied settings to identify the object to remove, because the refreshed settings may include drift.
  const applied = plainObject(lastApplied(request.prior, data));
  const now =
    found.state === "present"
      ? await withRecoveredSecrets(context.hashes, kind, applied, found.facts, data)
      : applied;
  const removal = selectOperations(revocation, (spared) => {
    const kept = [...(request.kept ?? []), ...spared];
    return buildDeleteOperations(kind, {
      prior: withExplicitSettingsOnly(kind, now, data),
      found,
      removals: getPlannedRemovals(scope, decodePlanned(request.plannedPrivate)),
      ownership: getRemovalOwnership(scope, { ...request, kept, data: owned, facts: getFacts(found) }),
    });
  });
  await requestCopies(scope, { desired: scope.prior, found, operations: removal });
  return hasDirectories(data) ? removal.map(withStableWorkKey) : removal;
}

/**
 * Records an object as deleted, so that the next removal can take what they share.
 *
 * @param mayAppend whether the last operation may also remove the directories that are no longer needed
 * @returns the operations to perform, and a function that must receive their responses
 */
export function beginRemoval(
  scope: Removal,
  operations: readonly Operation[],
  mayAppend: boolean,
): {
  readonly operations: readonly Operation[];
  readonly finish: (performing: Promise<readonly CommandResponse[]>) => Promise<RemovalResult>;
} {
  const { context, kind, prior, data, request, session, progress } = scope;
  recordGone(scope, request.prior, data, "deleted");
  if (kind.removal?.findSuccessors !== undefined) {
    const { shown = [] } = decodePlanned(request.plannedPrivate);
    for (const key of shown) getHostRecord(scope).successors.add(key);
  }
  releaseDirectories(scope, request.prior, data);
  const cleanup =
    mayAppend && hasDirectories(data) ? removeUnusedDirectories(scope, request.prior, data) : undefined;
  const combined = cleanup && appendCleanup(operations, cleanup);
  return {
    operations: combined ?? operations,
    async finish(performing) {
      const responses = await performing.catch(async (error: unknown) => {
        await recordLeftVersions(scope, error);
        throw error;
      });
      await recordLeftVersions(scope);
      // A file that only loses its grants still exists.
      if (kind.program !== undefined && !declaresGrants(kind, prior, data))
        verifyRemoval(kind, prior, await context.facts.read(session, kind, prior, "verify"));
      // Concurrent removals may have released more directories in the meantime.
      const remaining = removeUnusedDirectories(scope, request.prior, data);
      const wasAppended = combined !== undefined && remaining?.script.text === cleanup?.script.text;
      if (remaining !== undefined && !wasAppended)
        await changeHost([scope], (writer) => performOperations(writer, [remaining], progress));
      const isIncomplete = responses.some(({ stdout }) => stdout.toString() === keptResponse);
      return isIncomplete ? [incompleteRemovalWarning(kind, prior)] : undefined;
    },
  };
}

/** Lets a later run recognise a script that is still running, whether or not {@link appendCleanup} has extended it. */
const withStableWorkKey = (operation: Operation): Operation =>
  operation.do === "script" ? { work: operation.script.text, ...operation } : operation;

/**
 * Appends the removal of directories to the last operation, or returns undefined if that operation is not a script. If a run
 * were killed between the two, the next refresh would drop the instance together with its record of the directories.
 */
function appendCleanup(
  operations: readonly Operation[],
  cleanup: ScriptOperation,
): readonly Operation[] | undefined {
  const last = operations.at(-1);
  if (last?.do !== "script") return undefined;
  // `|| exit` would disable `set -e` inside the subshell.
  const both = script`(
${last.script}
)
c3x_status=$?
[ "$c3x_status" = 0 ] || exit "$c3x_status"
${cleanup.script}`;
  return operations.with(-1, { ...last, script: both });
}

const incompleteRemovalWarning = (kind: StepKind, prior: PlainObject): Diagnostic =>
  warningDiagnostic(
    "incomplete-removal",
    `Object was not completely removed: ${formatId(kind, prior)}`,
    `${formatId(kind, prior)} still had other content when this step was removed, and is no longer managed. If the rest of the run does not delete it and you do not need it, delete it manually.`,
  );
