/**
 * @module Removes sensitive values from diagnostics of the provider, which does not know which values are sensitive.
 */

import { type Diagnostic, maskShortReason } from "../../diagnostics/diagnostic.ts";
import { createHiddenTexts, shortestHidden } from "../../diagnostics/hidden-texts.ts";
import { withoutNearest } from "../../diagnostics/nearest.ts";
import { secretForms } from "../../diagnostics/secret-forms.ts";
import { secretVariants } from "../../diagnostics/secret-variants.ts";
import type { MarkedPath } from "../../values/marks.ts";
import { formatPath, type Path, within } from "../../values/path.ts";
import { secretParts, textsOf } from "../../values/secrets/secret-registry.ts";
import type { Value } from "../../values/value.ts";
import { getPath } from "../../values/walk.ts";

/** @param marks of `object`, which has none itself */
export function withoutSecrets(
  diagnostics: readonly Diagnostic[],
  object: Value,
  marks: readonly MarkedPath[],
): readonly Diagnostic[] {
  if (marks.length === 0 || diagnostics.length === 0) return diagnostics;
  const hidden = createHiddenTexts("(sensitive value)");
  const secrets = marks.flatMap(({ path }) => textsAt(object, path));
  for (const text of [...secrets, ...secretParts(secrets)].flatMap(secretVariants))
    secretForms(text).forEach(hidden.add);
  const { hide } = hidden;
  // Where a setting has a text that is in many words, all that is reported of it is left out.
  const hidesSetting = ({ attribute = [] }: Diagnostic): boolean =>
    marks.some(
      ({ path }) =>
        attribute.length > 0 &&
        (within(attribute, path) || within(path, attribute)) &&
        textsAt(object, path).some(({ length }) => length < shortestHidden),
    );
  return diagnostics.map((diagnostic) => {
    const { summary, detail, withoutValues, attribute = [] } = diagnostic;
    const isMarked = marks.some(({ path }) => within(attribute, path) || within(path, attribute));
    const text =
      isMarked && withoutValues !== undefined
        ? withoutValues
        : hidesSetting(diagnostic)
          ? `The value of ${formatPath(attribute)} is invalid. Details are not shown because the value is sensitive.`
          : detail;
    const reported = hide(text);
    return {
      ...maskShortReason(diagnostic, hide),
      summary: hide(summary),
      detail: reported === text ? text : withoutNearest(reported),
    };
  });
}

/** The texts at a path, without empty ones. */
function textsAt(object: Value, path: Path): readonly string[] {
  const value = getPath(object, path);
  return value === undefined ? [] : textsOf(value).filter((text) => text !== "");
}
