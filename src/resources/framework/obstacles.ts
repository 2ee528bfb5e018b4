/**
 * @module Reasons why an object cannot be made as wanted, stated once: as errors of a plan, and as refusals of an apply.
 */
import {
  type Diagnostic,
  errorDiagnostic,
  warningDiagnostic,
  withoutFailureCause,
} from "../../diagnostics/diagnostic.ts";
import { withFailureCause } from "../../diagnostics/failure-cause.ts";
import { didYouMean } from "../../diagnostics/nearest.ts";
import { quoted } from "../../diagnostics/quoted.ts";
import { at } from "../../values/path.ts";
import type { Refusal } from "./operation.ts";
import type { Found } from "./reading.ts";

/** What is found of an object whose settings do not yet say where to look. No plan reports it. */
export const notKnownYet: Found<never> = {
  state: "unreadable",
  why: "depends on values that are not known yet",
};

export const obstacle = (setting: string, code: string, summary: string, detail: string): Diagnostic =>
  errorDiagnostic(code, summary, detail, { attribute: at(setting) });

export const warningAt = (setting: string, code: string, summary: string, detail: string): Diagnostic =>
  warningDiagnostic(code, summary, detail, { attribute: at(setting) });

/** What a plan reports as an error, as the operation that fails an apply. */
export const asRefusal = ({
  code,
  summary,
  detail,
  failureCause,
}: Pick<Diagnostic, "code" | "summary" | "detail" | "failureCause">): Refusal =>
  withFailureCause({ do: "refuse", code, summary, detail }, failureCause);

type MaybeLasting = Diagnostic & { readonly lasting?: true };

/** Marks an error that no earlier step is likely to resolve: see {@link lastingAsWarnings}. */
export const lasting = (error: Diagnostic): MaybeLasting => ({ ...error, lasting: true });

/**
 * Marks an error about an unknown name as {@link lasting} if a similar name exists. Such a name is more likely a typing mistake
 * than the name of an object that an earlier step creates.
 */
export const lastingIfMisspelled = (hasSimilarName: boolean, error: Diagnostic): Diagnostic =>
  hasSimilarName ? lasting(error) : error;

type MaybeBlocking = Diagnostic & { readonly blocking?: true };

/** Marks an error that fails the plan even if other steps change the host, because an apply that stops at this step does harm. */
export const blocking = (error: Diagnostic): MaybeBlocking => ({ ...error, blocking: true });

/**
 * Returns the diagnostics of a plan check that the plan reports.
 *
 * @param othersChange whether the run changes more on the host. An earlier step may then resolve an error, so only warnings, and
 *   errors that are {@link lasting} or {@link blocking}, remain.
 */
export const reportedInPlan = (
  found: readonly MaybeBlocking[],
  othersChange: boolean,
): readonly Diagnostic[] =>
  found.flatMap(({ blocking: isBlocking, ...one }) =>
    isBlocking
      ? [withoutFailureCause(one)]
      : lastingAsWarnings([one], othersChange).filter(
          ({ severity }) => !othersChange || severity === "warning",
        ),
  );

export const lastingObstacle = (setting: string, code: string, summary: string, detail: string): Diagnostic =>
  lasting(obstacle(setting, code, summary, detail));

/**
 * Where the run changes more on the host, a plan drops the errors of a check, since an earlier step may resolve them. Those
 * that are {@link lasting} become warnings instead.
 */
export const lastingAsWarnings = (
  found: readonly MaybeLasting[],
  othersChange: boolean,
): readonly Diagnostic[] =>
  found.map(({ lasting: isLasting, ...one }) =>
    withoutFailureCause(isLasting && othersChange ? { ...one, severity: "warning" } : one),
  );

/**
 * The diagnostics of a plan check, such that a path which is refused as unsafe shows whatever else the run changes: an error
 * about it is {@link lasting}, and there is a warning where the kind has said nothing.
 *
 * @param what the object, as the subject of a sentence
 */
export function showingUnsafePath(
  checked: readonly Diagnostic[],
  what: string,
  found: Found<unknown>,
): readonly Diagnostic[] {
  const isUnsafePath = ({ failureCause }: Diagnostic) => failureCause === "unsafe-path";
  if (checked.some(isUnsafePath)) return checked.map((one) => (isUnsafePath(one) ? lasting(one) : one));
  if (found.state !== "unreadable" || found.cause !== "unsafe-path") return checked;
  const detail = `${what} ${found.why}. The step will fail unless this is fixed first. Use a path without symbolic links, or choose another location.`;
  return [...checked, warningDiagnostic("unsafe-path", "Unsafe path", detail)];
}

/** @param what the object, as the subject of a sentence */
export const cannotRead = (what: string, found: Found<unknown>): Refusal => ({
  do: "refuse",
  code: "host-read-failed",
  summary: "Failed to read from the host",
  detail: `${what} ${found.state === "unreadable" ? found.why : "does not exist"}.`,
});

/**
 * An error for each name that the host does not have, with the nearest one that it has.
 *
 * @param what `role`, `extension`
 */
export const unknownNames = (
  setting: string,
  what: string,
  names: readonly string[],
  existing: readonly string[],
): readonly Diagnostic[] =>
  names
    .filter((name) => !existing.includes(name))
    .map((name) => ({
      ...obstacle(
        setting,
        "referenced-object-not-found",
        `Unknown ${what}`,
        `The ${what} ${quoted(name)} in ${setting} does not exist.${didYouMean(name, existing)}`,
      ),
      withoutValues: `The ${what} in ${setting} does not exist.`,
    }));
