/**
 * @module Redacts the sensitive values of one object from the provider's errors and warnings. A validation request does
 * not indicate which values are sensitive, so the provider masks only those that are already known in the whole run.
 */

import { type Diagnostic, maskShortReason } from "../../diagnostics/diagnostic.ts";
import { createRedactor } from "../../diagnostics/redactor.ts";
import { defaultMinMaskLength } from "../../diagnostics/string-masker.ts";
import { removeSuggestions } from "../../diagnostics/suggestions.ts";
import type { ValuePathWithMarks } from "../../values/marks.ts";
import { getPath } from "../../values/nested-values.ts";
import { formatPath, isWithinPath, type Path } from "../../values/path.ts";
import { collectStrings, findRegisteredSecrets } from "../../values/secrets/secret-registry.ts";
import type { Value } from "../../values/value.ts";

/**
 * Replaces any sensitive values in the diagnostics with "(sensitive value)".
 *
 * @param object the resource or provider settings that the diagnostics are about
 * @param marks the paths of the sensitive values in `object`
 */
export function withoutSecrets(
  diagnostics: readonly Diagnostic[],
  object: Value,
  marks: readonly ValuePathWithMarks[],
): readonly Diagnostic[] {
  if (marks.length === 0 || diagnostics.length === 0) return diagnostics;
  const { add, conceal: hide } = createRedactor("(sensitive value)");
  const secrets = marks.flatMap(({ path }) => stringsAtPath(object, path));
  for (const text of [...secrets, ...findRegisteredSecrets(secrets)]) add(text);
  // Masking a very short secret would also mask parts of ordinary words, so replace the diagnostic's entire detail
  // instead.
  const hidesSetting = ({ attribute = [] }: Diagnostic): boolean =>
    marks.some(
      ({ path }) =>
        attribute.length > 0 &&
        (isWithinPath(attribute, path) || isWithinPath(path, attribute)) &&
        stringsAtPath(object, path).some(({ length }) => length < defaultMinMaskLength),
    );
  return diagnostics.map((diagnostic) => {
    const { summary, detail, withoutValues, attribute = [] } = diagnostic;
    const isMarked = marks.some(({ path }) => isWithinPath(attribute, path) || isWithinPath(path, attribute));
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
      // The provider may have masked the value already. A suggestion of a similar name would reveal it.
      detail: reported.includes("(sensitive value)") ? removeSuggestions(reported) : reported,
    };
  });
}

/** Returns the non-empty strings in the value at a path. */
function stringsAtPath(object: Value, path: Path): readonly string[] {
  const value = getPath(object, path);
  return value === undefined ? [] : collectStrings(value).filter((text) => text !== "");
}
