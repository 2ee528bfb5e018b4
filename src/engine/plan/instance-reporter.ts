/**
 * @module Locations for diagnostics about an instance: its address, its host, and the location in the configuration.
 */
import { isAboutWholeHost } from "../../core/index.ts";
import { type Diagnostic, type DiagnosticLocation, hasErrors } from "../../diagnostics/diagnostic.ts";
import type { SourceRange } from "../../diagnostics/source.ts";
import type { Body } from "../../lang/hcl/tree.ts";
import { type StepIdentity, stepName } from "../../values/step-name.ts";
import type { Problems } from "../evaluate/problems.ts";
import { settingRange } from "../evaluate/resources/setting-range.ts";
import type { Subject } from "../evaluate/resources/subject.ts";

/** Returns the fields that identify an instance in a diagnostic. */
export function concerned(instance: StepIdentity): DiagnosticLocation {
  const { address, host } = instance;
  const name = stepName(instance);
  return {
    address,
    ...(name === undefined ? {} : { stepName: name }),
    ...(host === undefined ? {} : { host }),
  };
}

/** Reports what concerns one instance: with the location in the configuration where there is one, else its address. */
export function reporter(
  problems: Problems,
  subject: Subject,
  body: Body | undefined,
  owner: SourceRange | undefined,
): (diagnostics: readonly Diagnostic[]) => boolean {
  const declared = body === undefined ? undefined : { body, range: owner };
  const inExpression =
    body && subject.host !== undefined ? problems.evaluating(body, subject.host) : undefined;
  return (diagnostics) => {
    for (const diagnostic of diagnostics) {
      const { range, severity, address, host } = diagnostic;
      if (range === undefined) problems.report(located(subject, declared, diagnostic));
      else if (inExpression && severity === "error" && (address ?? host) === undefined)
        inExpression(diagnostic);
      else problems.report(diagnostic);
    }
    return !hasErrors(diagnostics);
  };
}

/** A diagnostic about an instance, with all that is known of where that is. @param declared where it is configured */
export function located(
  subject: Subject,
  declared: { readonly body: Body; readonly range: SourceRange | undefined } | undefined,
  diagnostic: Diagnostic,
): Diagnostic {
  // What is wrong with a host is not where one of its steps is.
  const range =
    declared === undefined || isAboutWholeHost(diagnostic)
      ? undefined
      : (settingRange(declared.body, diagnostic.attribute) ?? declared.range);
  return { ...concerned(subject), ...(range === undefined ? {} : { range }), ...diagnostic };
}
