/**
 * @module Implements `-show-private`, and `-show-sensitive` for files. The files are read after the plan is complete, and
 * only a copy of the plan gets their content, so it cannot reach the state, a saved plan or the history.
 */

import { listLocalSources, type Provider } from "../../core/index.ts";
import { type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { readRegularSync } from "../../platform/files/read-regular.ts";
import { isContentPlaceholder, isPrivatePlaceholder } from "../../revision/content-placeholder.ts";
import { revealFileDiff } from "../../revision/file-diff.ts";
import { getInlineText } from "../../revision/inline-text.ts";
import { isEntries } from "../../values/compact-entries.ts";
import { containsAnyMark, unmarkDeep } from "../../values/marks.ts";
import { getPath, getStep, getStringAt, isElements, rebuild, setPath } from "../../values/nested-values.ts";
import { at, type Path } from "../../values/path.ts";
import { fromPlain, type PlainObject, toPlain } from "../../values/plain-data.ts";
import { displayName } from "../../values/step-name.ts";
import { dynamicType } from "../../values/type.ts";
import { isNull, type Value } from "../../values/value.ts";
import type { Project } from "../engine.ts";
import { hasWriteOnlySecret, listPaths, listSecrets } from "../plan/sensitive-file-diffs.ts";
import { listLeftOut, type Plan, type PlannedChange } from "../plan.ts";
import { findEditedContent, revealEditedContent } from "./reveal-edited-content.ts";
import { revealSensitiveValues } from "./reveal-sensitive-values.ts";
import { maskConfiguredSecrets } from "./validate.ts";

/**
 * Returns a plan for display, with the content of each file that is hidden only because it is not world-readable.
 *
 * @param provider the configured provider of the run
 * @param showsSensitive whether to reveal all sensitive values, except for write-only ones, instead of masking them
 * @returns the plan, and a warning for each file that stays hidden
 */
export async function revealPrivateFiles(
  hiddenPlan: Plan,
  project: Pick<Project, "configuration" | "variables">,
  provider: Provider,
  showsSensitive = false,
): Promise<{ readonly plan: Plan; readonly diagnostics: readonly Diagnostic[] }> {
  const plan = showsSensitive ? revealSensitiveValues(hiddenPlan) : hiddenPlan;
  const { findHiddenText } = provider.privateFiles!;
  const maskText: Mask = showsSensitive ? (text) => text : provider.privateFiles!.maskText;
  // A drift check and a partial plan do not evaluate all secrets.
  maskConfiguredSecrets({ ...project, provider });
  // An earlier value of a secret is not known, so it could not be masked, unless the state has its division.
  const writesSecret = (change: PlannedChange): boolean =>
    showsSensitive ? hasWriteOnlySecret(change) : listSecrets(change).length > 0;
  const secretWriters = [...plan.changes, ...listLeftOut(plan)].filter(writesSecret);
  const filesWithSecrets = new Set(secretWriters.flatMap(listPaths));
  const writersByFile = Map.groupBy(secretWriters.flatMap(listHostFiles), (file) => file);
  const hasOtherWriter = (change: PlannedChange): boolean =>
    listHostFiles(change).some((file) => (writersByFile.get(file)?.length ?? 0) > 1);
  const diagnostics: Diagnostic[] = [];
  async function reveal(planned: PlannedChange): Promise<PlannedChange> {
    const change = revealEdits(planned, maskText, showsSensitive);
    const { type, before, after, decision } = change;
    const paths = listPaths(change);
    const drifted = findEditedContent(change, plan.mode === "refresh-only");
    const edited = drifted && !hasOtherWriter(change) ? drifted : undefined;
    const editedText = String(edited?.value.data);
    if (edited && !isPrivatePlaceholder(editedText))
      return revealEditedContent(change, edited, editedText, maskText);
    const placeholder = edited ? editedText : findPlaceholder(change);
    if (placeholder === undefined) return change;
    const hasSecret =
      edited === undefined && (writesSecret(change) || paths.some((path) => filesWithSecrets.has(path)));
    const current = isNull(after) ? before : after;
    const found = [decision.existing, before].find((one) => one && listStrings(one).includes(placeholder));
    const object = unmarkDeep(setPath(found ?? current, at("ssh"), () => getPath(current, at("ssh"))!)).value;
    const text = hasSecret ? undefined : await findHiddenText({ type, object, paths, placeholder });
    if (typeof text === "string" && edited) return revealEditedContent(change, edited, text, maskText);
    if (typeof text === "string") return withContent(change, placeholder, text, maskText);
    if (text !== undefined) return withValues(change, text, maskText);
    const cause = hasSecret ? "a step writes a secret to it" : "it could not be read again";
    const advice = hasSecret && !showsSensitive ? "Use -show-sensitive, or inspect" : "Inspect";
    const detail = `The file of ${displayName(change)} is not shown, because ${cause}. ${advice} it on the host.`;
    diagnostics.push(warningDiagnostic("private-file-hidden", "Private file is not shown", detail));
    return change;
  }
  return { plan: { ...plan, changes: await Promise.all(plan.changes.map(reveal)) }, diagnostics };
}

/** Returns a change with the lines of the edits that it makes to shared files. */
function revealEdits(change: PlannedChange, mask: Mask, showsSensitive: boolean): PlannedChange {
  const fileDiffs = change.decision.fileDiffs?.map((diff) =>
    diff.hidden === "private" || showsSensitive ? revealFileDiff(diff, mask) : diff,
  );
  return fileDiffs ? { ...change, decision: { ...change.decision, fileDiffs } } : change;
}

const listHostFiles = (change: PlannedChange): readonly string[] =>
  [...new Set(listPaths(change))].map((path) => `${change.host}:${path}`);

/** Returns the placeholder that a plan or a drift report would show for the file of a change. */
function findPlaceholder({ before, decision }: PlannedChange): string | undefined {
  const { action, drift, existing, contents } = decision;
  if (action === "none" && drift.length === 0) return undefined;
  return [before, existing, ...drift.map(({ after }) => after)]
    .flatMap((value) => (value ? listStrings(value) : []))
    .concat(contents?.before ?? [])
    .find(isPrivatePlaceholder);
}

function listStrings(value: Value): readonly string[] {
  const { data } = value;
  if (typeof data === "string") return containsAnyMark(value) ? [] : [data];
  return isElements(data) || isEntries(data) ? [...data.values()].flatMap(listStrings) : [];
}

type Mask = (text: string) => string;

function withValues(change: PlannedChange, found: PlainObject, mask: Mask): PlannedChange {
  const real = fromPlain(found, dynamicType);
  return fillPlaceholders(change, mask, (placeholder, path) => {
    const there = getPath(real, path) ?? placeholder;
    return typeof there.data === "string" ? there.data : JSON.stringify(toPlain(there));
  });
}

function withContent(change: PlannedChange, placeholder: string, text: string, mask: Mask): PlannedChange {
  const filled = fillPlaceholders(change, mask, ({ data }) => (data === placeholder ? text : String(data)));
  const source =
    change.decision.contents && listLocalSources(change.type, unmarkDeep(change.after).value)[0]?.path;
  const expected = source
    ? readRegularSync(source).toString("utf8")
    : getInlineText(change.decision.action === "none" ? change.before : change.after);
  if (expected === undefined) return filled;
  const contents = { before: maskFoundText(text, expected, mask), after: mask(expected) };
  return { ...filled, decision: { ...filled.decision, contents } };
}

/**
 * Replaces the placeholders of a change with the host's masked text. The values that they are compared with are masked
 * too. Otherwise, an unchanged line with a secret would appear as changed, and its other side would reveal the secret.
 */
function fillPlaceholders(
  change: PlannedChange,
  mask: Mask,
  findText: (placeholder: Value, path: Path) => string,
): PlannedChange {
  function fill(found: Value, expected: Value | undefined, path: Path): Value {
    if (!isContentPlaceholder(found))
      return rebuild(found, (inner, step) =>
        fill(inner, expected && getStep(expected, step), [...path, step]),
      );
    return { ...found, data: maskFoundText(findText(found, path), getStringAt(expected, []) ?? "", mask) };
  }
  function maskExpected(expected: Value, found: Value | undefined): Value {
    const isHidden = isContentPlaceholder(found);
    if (isHidden && typeof expected.data === "string") return { ...expected, data: mask(expected.data) };
    return rebuild(expected, (inner, step) =>
      maskExpected(inner, isHidden ? found : found && getStep(found, step)),
    );
  }
  const { before, after, decision } = change;
  const { existing } = decision;
  const drift = decision.drift.map((one) => ({
    ...one,
    before: one.before && maskExpected(one.before, one.after),
    after: one.after && fill(one.after, one.before, one.path),
  }));
  return {
    ...change,
    // A drift report has the host's values in `after`, and a plan has them in `before`.
    before: fill(maskExpected(before, after), after, []),
    after: fill(maskExpected(after, existing ?? before), before, []),
    decision: { ...decision, drift, ...(existing && { existing: fill(existing, after, []) }) },
  };
}

/** Masks the text of a host, and labels each line that only the mask would make equal to an expected line. */
function maskFoundText(found: string, expected: string, mask: Mask): string {
  const [lines, masked] = [found.split("\n"), mask(found).split("\n")];
  // The mask of a multi-line secret joins lines, so that they cannot be matched by their position.
  if (lines.length !== masked.length) return masked.join("\n");
  const [same, alike] = [new Set(expected.split("\n")), new Set(mask(expected).split("\n"))];
  return masked
    .map((line, index) => (alike.has(line) && !same.has(lines[index]!) ? `${line} (a secret differs)` : line))
    .join("\n");
}
