/**
 * @module Applies the edits of later steps to the files that a step has just delivered, and records the result. The
 * later steps then find their edits in place, whether or not the plan changes them and whichever engine runs it.
 */

import { getFacts } from "../../resources/framework/fact-query.ts";
import { withSensitiveSettings } from "../../resources/framework/hook-requests.ts";
import {
  findOutdatedFiles,
  isSameEdit,
  type LaterEdit,
  parseLaterEdits,
} from "../../resources/framework/later-edits.ts";
import { buildApplyOperations } from "../../resources/framework/step-lifecycle.ts";
import { at, pathEquals } from "../../values/path.ts";
import { changeObject } from "../apply/change-object.ts";
import { type ConvergeResult, outdatedOnboardingError } from "../apply/converge.ts";
import type { DecodedStep } from "../apply/decoded-step.ts";
import { repeatOnConflict } from "../apply/repeat-on-conflict.ts";
import { settle } from "../concurrency.ts";
import { protectSecrets } from "../exposure/protect-secrets.ts";
import { InstanceFailure } from "../provider-context.ts";
import type { FactReader } from "../read/fact-reader.ts";
import type { EditedFileRecord } from "../stored/edited-file-records.ts";
import { findFile, getEditHistory, hasLaterEdits } from "./conceal-edits.ts";
import { setsPermissions, toEditStep } from "./edit-step.ts";
import { getDeliveries, getEditKey } from "./get-deliveries.ts";

const getStepHistory = ({ context, kind, request }: DecodedStep) =>
  getEditHistory(context, kind, request.prior, request.planned, request.plannedPrivate);

/**
 * Applies the later edits of the files that a step delivers, and adds their records to the result of the step.
 *
 * @param unconcealed a reader that does not hide the edits
 * @throws InstanceFailure if an edit that succeeded in an earlier run fails
 */
export async function applyLaterEdits(
  work: DecodedStep,
  result: ConvergeResult,
  unconcealed: FactReader,
): Promise<ConvergeResult> {
  const { context, session, kind, desired, request } = work;
  if (kind.delivery === undefined || !hasLaterEdits(request.prior, request.planned)) return result;
  const { before, after, records: old } = getStepHistory(work);
  for (const path of findOutdatedFiles(before, after))
    if (old?.has(path)) getDeliveries(context, session).restored.add(path);
  const { done } = work.progress;
  const outcomes: { path: string; delivered: string; isComplete: boolean }[] = [];
  for (const [path, edits] of Map.groupBy(parseLaterEdits(after), (edit) => edit.path)) {
    const delivered = findFile(kind, desired, { state: "present", facts: result.facts }, path)?.delivered;
    const proven = old?.get(path)?.edited === undefined ? [] : parseLaterEdits(before);
    if (delivered !== undefined) {
      const isComplete = await applyEdits(work, edits, proven);
      outcomes.push({ path, delivered, isComplete });
    } else if (old?.has(path)) {
      // The step has removed the file. The edits must create it or fail, because their own steps may not run.
      await applyEdits(work, edits, proven);
    } else if (!result.idle) {
      // A directory has no hash, but the step may have written it or any file below it.
      await applyEdits(work, edits.filter(setsPermissions), parseLaterEdits(before), "skip");
    }
  }
  if (outcomes.length === 0) return result;
  const found = await unconcealed.read(session, kind, desired, "verify");
  const records = outcomes.map(({ path, delivered, isComplete }): [string, EditedFileRecord] => [
    path,
    { delivered, edited: isComplete ? findFile(kind, desired, found, path)?.actual : undefined },
  ]);
  const hasEdited = request.decision?.onboarding !== undefined && work.progress.done > done;
  const editedFiles = new Map(records);
  return hasEdited ? { ...result, editedFiles, idle: undefined } : { ...result, editedFiles };
}

/**
 * Applies the established edits again after a step has failed, because the step may have restored some of its files
 * before the failure. The later steps do not run in that case. It always throws the original error.
 */
export async function reapplyLaterEdits(work: DecodedStep, error: unknown): Promise<never> {
  const { context, progress } = work;
  if (!(error instanceof InstanceFailure) || context.stopping.aborted) throw error;
  const { before, records } = getStepHistory(work);
  const edits = parseLaterEdits(before).filter(({ path }) => records?.get(path)?.edited);
  await settle(applyEdits({ ...work, progress: { ...progress } }, edits, []));
  const others = parseLaterEdits(before).filter((edit) => setsPermissions(edit) && !edits.includes(edit));
  await settle(applyEdits({ ...work, progress: { ...progress } }, others, [], "skip"));
  throw error;
}

/**
 * Applies edits in order, and returns whether all of them succeeded. A new edit may need something that a step in
 * between provides, such as a user or a validator. If it fails, it is left to its own step, which reports the error.
 *
 * @param proven the edits that have succeeded before. Their own steps may not run, so a failure is thrown.
 * @param ifMissing `skip` leaves a path that the step has not delivered to the edit's own step
 */
async function applyEdits(
  work: DecodedStep,
  edits: readonly LaterEdit[],
  proven: readonly LaterEdit[],
  ifMissing?: "skip",
): Promise<boolean> {
  let isComplete = true;
  for (const edit of edits) {
    const isProven = proven.some((other) => isSameEdit(edit, other));
    // Refusing an established edit would leave the delivered file incomplete. Its own step warns in every plan.
    const isSecret = !isProven && listSecretEdits(work).some((other) => isSameEdit(edit, other));
    try {
      await repeatOnConflict(work.context.stopping, () => applyEdit(work, edit, isSecret, ifMissing));
    } catch (error) {
      if (!(error instanceof InstanceFailure) || work.context.stopping.aborted) throw error;
      if (isProven) throw explainFailure(work, edit, error);
      // Capabilities are not part of the recorded hash.
      isComplete &&= toEditStep(edit)?.amends === "capabilities";
    }
  }
  return isComplete;
}

/** Returns the edits that contain a sensitive value. A mark on the whole list identifies a file only if there is just one. */
function listSecretEdits({ desired, request: { sensitivePaths = [] } }: DecodedStep): readonly LaterEdit[] {
  const all = parseLaterEdits(desired.later_edits);
  return sensitivePaths.flatMap(([first, element]) => {
    if (!first || !pathEquals([first], at("later_edits"))) return [];
    if (element && "index" in element) return all[element.index] ?? [];
    const editedPaths = new Set(all.filter((edit) => !setsPermissions(edit)).map(({ path }) => path));
    return editedPaths.size === 1 ? all : [];
  });
}

async function applyEdit(
  work: DecodedStep,
  edit: LaterEdit,
  isSecret: boolean,
  ifMissing?: "skip",
): Promise<void> {
  const { context, session } = work;
  const step = toEditStep(edit);
  if (step === undefined) return;
  const { kind, object, amends } = step;
  const marked = withSensitiveSettings(
    object,
    isSecret ? Object.keys(edit.settings).map((name) => at(name)) : [],
  );
  const found = await context.facts.read(session, kind, object, "act");
  const operations = await protectSecrets(work, {
    kind,
    config: marked,
    facts: getFacts(found),
    operations: buildApplyOperations(kind, { object, found }),
    copiedKeys: [],
  });
  if (operations.length === 0) return;
  if (ifMissing === "skip" && (found.state === "absent" || operations[0]!.do === "refuse")) return;
  if (work.request.decision?.onboarding?.outcome === "required")
    throw new InstanceFailure(outdatedOnboardingError(kind, object));
  // The edit's own step will find nothing to do, but `-adopt` must not count that step as unchanged.
  if (work.request.decision?.onboarding !== undefined)
    getDeliveries(context, session).restored.add(edit.path);
  // The delivering step only restores content. A step that sets metadata must remove it, so it must not adopt it.
  if (amends !== "content") getDeliveries(context, session).original.set(getEditKey(kind, object), found);
  await changeObject({ ...work, kind }, object, operations);
}

function explainFailure(
  { context }: DecodedStep,
  { type, path }: LaterEdit,
  { diagnostic: { attribute: _ofOtherStep, ...diagnostic } }: InstanceFailure,
): InstanceFailure {
  const cause = `A later ${context.kinds.get(type)!.name} step edits ${path}, and its edit could not be applied again after this step had delivered its files. Change or remove that step, then apply again.`;
  return new InstanceFailure({ ...diagnostic, detail: `${diagnostic.detail}\n\n${cause}` });
}
