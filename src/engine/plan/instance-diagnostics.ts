/** @module Adds an instance's address, host and source location to diagnostics. */
import { isHostLevelDiagnostic } from "../../core/index.ts";
import { type Diagnostic, type DiagnosticLocation, hasErrors } from "../../diagnostics/diagnostic.ts";
import type { SourceRange } from "../../diagnostics/source.ts";
import type { HclBody } from "../../lang/hcl/syntax-tree.ts";
import { type StepIdentity, stepName } from "../../values/step-name.ts";
import type { DiagnosticCollector } from "../evaluate/diagnostic-collector.ts";
import type { InstanceIdentity } from "../evaluate/resources/instance-identity.ts";
import { settingRange } from "../evaluate/resources/setting-source-range.ts";

/** Returns the fields that identify an instance in a diagnostic. */
export function instanceLocation(instance: StepIdentity): DiagnosticLocation {
  const { address, host } = instance;
  const name = stepName(instance);
  return {
    address,
    ...(name === undefined ? {} : { stepName: name }),
    ...(host === undefined ? {} : { host }),
  };
}

/**
 * Creates a callback that reports diagnostics for one resource instance. If a diagnostic lacks a source range, the
 * instance's location is added. The callback returns false if there were errors.
 */
export function createInstanceReporter(
  problems: DiagnosticCollector,
  subject: InstanceIdentity,
  body: HclBody | undefined,
  owner: SourceRange | undefined,
): (diagnostics: readonly Diagnostic[]) => boolean {
  const declared = body === undefined ? undefined : { body, range: owner };
  const reportExpressionError =
    body && subject.host !== undefined ? problems.evaluating(body, subject.host) : undefined;
  return (diagnostics) => {
    for (const diagnostic of diagnostics) {
      const { range, severity, address, host } = diagnostic;
      if (range === undefined) problems.report(withInstanceLocation(subject, declared, diagnostic));
      else if (reportExpressionError && severity === "error" && (address ?? host) === undefined)
        reportExpressionError(diagnostic);
      else problems.report(diagnostic);
    }
    return !hasErrors(diagnostics);
  };
}

/**
 * Adds an instance's address, host and source range to a diagnostic.
 *
 * @param declared the body and range of the instance's block, or undefined if it is no longer configured
 */
export function withInstanceLocation(
  subject: InstanceIdentity,
  declared: { readonly body: HclBody; readonly range: SourceRange | undefined } | undefined,
  diagnostic: Diagnostic,
): Diagnostic {
  // A problem with the whole host is not caused by any particular step, so it has no source range.
  const range =
    declared === undefined || isHostLevelDiagnostic(diagnostic)
      ? undefined
      : (settingRange(declared.body, diagnostic.attribute) ?? declared.range);
  return { ...instanceLocation(subject), ...(range === undefined ? {} : { range }), ...diagnostic };
}
