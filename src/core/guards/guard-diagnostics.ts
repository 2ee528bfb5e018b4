/** @module Converts the findings of guards into diagnostics. */
import { type Diagnostic, errorDiagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { markOutput } from "../../diagnostics/program-output.ts";
import type { GuardFinding, InspectedChange } from "../../resources/index.ts";
import type { GuardedChange } from "./find-guarded-change.ts";

/** Returns the problems that a change introduces in the objects that it affects. */
export const listFindings = (
  { guards }: GuardedChange,
  inspected: InspectedChange,
): readonly GuardFinding[] => guards.flatMap((guard) => guard.compare(inspected));

const maxOutputLines = 10;

/** Returns the error for content that its program rejects. */
export function invalidContentError({ text, output = [] }: GuardFinding): Diagnostic {
  const messages = output.slice(0, maxOutputLines).map((line) => markOutput(line));
  const detail = [markOutput(text), ...messages.map((line) => `  ${line}`)].join("\n");
  return errorDiagnostic("guarded-file-rejected", "Invalid system configuration", detail);
}

/**
 * Returns the plan's warning for a finding of the type `lockout` or `unverified`.
 *
 * @param options `isHeld` states whether the host rolls the change back if a step of the run loads it (rule C27)
 */
export function accessWarning(
  { type, text }: GuardFinding,
  { affectsLogin }: Pick<GuardedChange, "affectsLogin">,
  { isHeld = false }: { readonly isHeld?: boolean } = {},
): Diagnostic {
  // A finding names values of the file, such as a port, so it is masked like the output of a program.
  const detail = markOutput(`${text} ${describeProtection(affectsLogin, isHeld)}`);
  return type === "lockout"
    ? warningDiagnostic("login-access-removed", "Change removes access for the current login", detail)
    : warningDiagnostic("access-not-verified", "Change may make the host unreachable", detail);
}

function describeProtection(affectsLogin: boolean, isHeld: boolean): string {
  if (affectsLogin)
    return "Conn3x tests a new login after the change, and rolls the change back if that login fails.";
  if (isHeld)
    return "If a later step of this apply loads the change, Conn3x tests a new login and rolls back if that fails. Otherwise, make sure that you have console access to the host before the change takes effect.";
  return "Make sure that you have console access to the host before the change takes effect.";
}
