/** @module Compares a plan with the differences that its apply caused (G3 and G4). */
import { lstatSync } from "node:fs";
import { basename } from "node:path";
import { mayBeCreatedByOther } from "./exceptions.ts";
import { covers, getKind, listKeptPaths, modifiesHost, type PlannedChange } from "./planned-change.ts";
import type { Difference, Snapshot } from "./snapshot.ts";
import { Violation } from "./violation.ts";

const editKinds = ["block", "ini", "json_value", "line", "replace", "toml_value", "yaml_value"];
/** The kinds that only read the host, or whose scripts can do anything. */
const exemptKinds = ["assert", "command", "command_action", "custom", "custom_facts", "wait_for"];

/** Conn3x's own records are not part of a plan. A destroy must still remove them. */
const isRecord = (key: string): boolean => /^\/var\/lib\/conn3x(\/|$)/.test(key);
const listLines = (state: string): readonly string[] => state.split("\n").slice(1);
const hasSetId = (state: string): boolean => /^10[2-7]\d{3} /.test(state);

/** Checks that the changes that cover a difference show the lines and privileges that it removes. */
function checkDetails(difference: Difference, causes: readonly PlannedChange[], planText: string): void {
  const { key, before, after } = difference;
  const text = JSON.stringify(causes);
  const kinds = causes.map(getKind);
  const setsMode = causes.some(({ change }) => change.after?.path === key && change.after.mode);
  const losesSetId = hasSetId(before) && after !== "absent" && !hasSetId(after);
  const reportsLoss = planText
    .split(/\n\n/)
    .some((part) => /set-?[ug]id/i.test(part) && part.includes(basename(key)));
  if (losesSetId && !setsMode && !reportsLoss)
    throw new Violation("G3 the plan omits the loss of a setuid bit", kinds, difference);
  const isHidden = causes.some(({ conn3x }) => conn3x.file_diffs?.some((diff) => diff.hidden));
  if (!key.startsWith("/") || isHidden || !kinds.every((kind) => editKinds.includes(kind))) return;
  const remaining = new Set(["", ...listLines(after)]);
  const omitted = listLines(before).filter(
    (line) => !remaining.has(line) && !text.includes(JSON.stringify(line).slice(1, -1)),
  );
  if (omitted.length > 0) throw new Violation("G3 the plan omits a removed line", kinds, omitted);
}

/** Returns whether the plan states that it cannot compare an adopted object, as for a download without a checksum. */
const statesUncertainty = ({ conn3x }: PlannedChange): boolean =>
  conn3x.effect === "taken_over" &&
  conn3x.besides?.includes("may already be up to date, which only the apply can determine") === true;

/** Returns whether the row of an object that is already absent makes its removal conditional on the earlier steps. */
const statesCondition = (change: PlannedChange, planText: string): boolean =>
  change.conn3x.effect === "removed" &&
  new RegExp(
    ` ${getKind(change)} ${change.change.after?.name} .* will be removed only if an earlier step makes that necessary`,
  ).test(planText);

const getObject = ({ type, change }: PlannedChange) => (change.after ?? change.before)?.path ?? type;

/** Returns whether one change removes the contents of a directory, and the other one creates a file there again. */
const recreatesFile = (removal: PlannedChange, { change, conn3x }: PlannedChange): boolean =>
  ["removed", "replaced"].includes(removal.conn3x.effect) &&
  conn3x.effect === "replaced" &&
  String(change.after?.path).startsWith(`${removal.change.before?.path}/`);

const mayCancelOut = (a: PlannedChange, b: PlannedChange): boolean =>
  getObject(a) === getObject(b) || recreatesFile(a, b) || recreatesFile(b, a);

/**
 * Returns a function that lists which of the files with later edits have been replaced since this call. Reverting such
 * a file and editing it again can restore its content, which snapshots cannot show.
 *
 * @param root the root directory of the host
 */
export function watchEditedFiles(planText: string, root: string): () => readonly string[] {
  const paths = [...planText.matchAll(/(\S+) receives the edits of later steps/g)].map(([, path]) => path!);
  const getVersion = (path: string) =>
    lstatSync(root + path, { bigint: true, throwIfNoEntry: false })?.ctimeNs;
  const before = paths.map(getVersion);
  return () => paths.filter((path, index) => getVersion(path) !== before[index]);
}

const revertsDrift = (change: PlannedChange, rewritten: readonly string[]): boolean =>
  change.conn3x.reasons?.some(({ kind }) => kind === "drift") === true &&
  rewritten.some((key) => covers(change, { key, before: "", after: "" }));

/**
 * Throws a Violation if the plan omits a difference, or shows a change that caused none.
 * @param planText the printed plan, which includes the warnings that the JSON plan does not contain
 * @param rewritten the result of {@link watchEditedFiles}
 */
export function checkPlanIsComplete(
  plan: readonly PlannedChange[],
  differences: readonly Difference[],
  planText: string,
  rewritten: readonly string[],
): void {
  const changes = plan.filter(modifiesHost);
  for (const difference of differences.filter(({ key }) => !isRecord(key))) {
    const causes = changes.filter((change) => covers(change, difference));
    if (causes.length === 0) throw new Violation("G3 the plan omits a change", [difference.key], difference);
    checkDetails(difference, causes, planText);
  }
  const idle = changes.filter(
    (change) =>
      !exemptKinds.includes(getKind(change)) &&
      !statesUncertainty(change) &&
      !statesCondition(change, planText) &&
      !mayBeCreatedByOther(change, changes) &&
      !revertsDrift(change, rewritten) &&
      // The files that a removal keeps may be all that is left of its object.
      !(change.conn3x.effect === "removed" && listKeptPaths(change).length > 0) &&
      !differences.some((difference) => covers(change, difference)) &&
      // Snapshots cannot show two changes of one object that cancel each other out.
      !changes.some((other) => other !== change && mayCancelOut(change, other)),
  );
  const subjects = idle.map((change) => `${getKind(change)} ${change.conn3x.effect}`);
  if (idle.length > 0)
    throw new Violation(
      "G3 the plan shows a change that is not made",
      subjects,
      idle.map(({ conn3x }) => conn3x),
    );
}

/** Throws a Violation if removing a directory deleted a manually written file, and the plan reported no data loss. */
export function checkManualFilesSurvive(
  plan: readonly PlannedChange[],
  differences: readonly Difference[],
  manualChanges: Snapshot,
): void {
  for (const difference of differences) {
    const { key, before, after } = difference;
    if (after !== "absent" || manualChanges[key] !== before) continue;
    const causes = plan.filter((change) => modifiesHost(change) && covers(change, difference));
    const isSilent = ({ change, conn3x }: PlannedChange): boolean =>
      conn3x.effect === "removed" &&
      key.startsWith(`${change.before?.path}/`) &&
      !conn3x.data_loss &&
      !conn3x.besides;
    if (causes.every(isSilent))
      throw new Violation("G4 a removal silently deletes a manual change", causes.map(getKind), difference);
  }
}
