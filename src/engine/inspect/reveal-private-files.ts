/**
 * @module Implements `-show-private`. The files are read after the plan is complete, and only a copy of the plan gets their
 * content, so it cannot reach the state, a saved plan or the history.
 */

import { listLocalSources, type Provider } from "../../core/index.ts";
import { type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { readRegularSync } from "../../platform/files/read-regular.ts";
import { isContentPlaceholder, isPrivatePlaceholder } from "../../revision/content-placeholder.ts";
import { revealFileDiff } from "../../revision/file-diff.ts";
import { isEntries } from "../../values/compact-entries.ts";
import { containsAnyMark, unmarkDeep } from "../../values/marks.ts";
import { getPath, isElements, rebuild, setPath } from "../../values/nested-values.ts";
import { at, type Path } from "../../values/path.ts";
import { fromPlain, type PlainObject, toPlain } from "../../values/plain-data.ts";
import { displayName } from "../../values/step-name.ts";
import { dynamicType } from "../../values/type.ts";
import { isNull, type Value } from "../../values/value.ts";
import type { Project } from "../engine.ts";
import { listPaths, listSecrets } from "../plan/sensitive-file-diffs.ts";
import { listLeftOut, type Plan, type PlannedChange } from "../plan.ts";
import { maskConfiguredSecrets } from "./validate.ts";

/**
 * Returns a plan for display, with the content of each file that is hidden only because it is not world-readable.
 *
 * @param provider the configured provider of the run
 * @returns the plan, in which known secrets are masked, and a warning for each file that stays hidden
 */
export async function revealPrivateFiles(
  plan: Plan,
  project: Pick<Project, "configuration" | "variables">,
  provider: Provider,
): Promise<{ readonly plan: Plan; readonly diagnostics: readonly Diagnostic[] }> {
  const { findHiddenText, maskText } = provider.privateFiles!;
  // A drift check and a partial plan do not evaluate all secrets.
  maskConfiguredSecrets({ ...project, provider });
  // An earlier value of a secret is not known, so it could not be masked.
  const filesWithSecrets = new Set(
    [...plan.changes, ...listLeftOut(plan)].filter((one) => listSecrets(one).length > 0).flatMap(listPaths),
  );
  const diagnostics: Diagnostic[] = [];
  async function reveal(planned: PlannedChange): Promise<PlannedChange> {
    const { type, before, after, decision } = planned;
    const fileDiffs = decision.fileDiffs?.map((diff) => revealFileDiff(diff, maskText));
    const change = fileDiffs ? { ...planned, decision: { ...decision, fileDiffs } } : planned;
    const placeholder = findPlaceholder(change);
    if (placeholder === undefined) return change;
    const paths = listPaths(change);
    const hasSecret = listSecrets(change).length > 0 || paths.some((path) => filesWithSecrets.has(path));
    const current = isNull(after) ? before : after;
    const found = [decision.existing, before].find((one) => one && listStrings(one).includes(placeholder));
    const object = unmarkDeep(setPath(found ?? current, at("ssh"), () => getPath(current, at("ssh"))!)).value;
    const text = hasSecret ? undefined : await findHiddenText({ type, object, paths, placeholder });
    if (typeof text === "string") return withContent(change, placeholder, maskText(text), maskText);
    if (text !== undefined) return withValues(change, text, maskText);
    const cause = hasSecret ? "a step writes a secret to it" : "it could not be read again";
    const detail = `The file of ${displayName(change)} is not shown, because ${cause}. Inspect it on the host.`;
    diagnostics.push(warningDiagnostic("private-file-hidden", "Private file is not shown", detail));
    return change;
  }
  return { plan: { ...plan, changes: await Promise.all(plan.changes.map(reveal)) }, diagnostics };
}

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

function withValues(
  change: PlannedChange,
  found: PlainObject,
  mask: (text: string) => string,
): PlannedChange {
  const { drift, existing } = change.decision;
  const real = fromPlain(found, dynamicType);
  function fill(value: Value, path: Path): Value {
    if (!isContentPlaceholder(value)) return rebuild(value, (inner, step) => fill(inner, [...path, step]));
    const there =
      getPath(
        real,
        path.map((step) => ("key" in step ? { attribute: String(step.key) } : step)),
      ) ?? value;
    const text = typeof there.data === "string" ? there.data : JSON.stringify(toPlain(there));
    return { ...value, data: mask(text) };
  }
  const filled = drift.map((one) => ({ ...one, after: one.after && fill(one.after, one.path) }));
  const decision = { ...change.decision, drift: filled, ...(existing && { existing: fill(existing, []) }) };
  return { ...change, before: fill(change.before, []), decision };
}

function withContent(
  change: PlannedChange,
  placeholder: string,
  text: string,
  mask: (text: string) => string,
): PlannedChange {
  const { drift, existing, contents } = change.decision;
  const fill = (value: Value): Value => (value.data === placeholder ? { ...value, data: text } : value);
  const source = contents && listLocalSources(change.type, unmarkDeep(change.after).value)[0]?.path;
  return {
    ...change,
    before: rebuild(change.before, fill),
    decision: {
      ...change.decision,
      drift: drift.map((one) => ({ ...one, after: one.after && fill(one.after) })),
      ...(existing && { existing: rebuild(existing, fill) }),
      ...(source && { contents: { before: text, after: mask(readRegularSync(source).toString("utf8")) } }),
    },
  };
}
