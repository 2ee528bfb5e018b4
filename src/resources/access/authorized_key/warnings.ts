/**
 * @module Plan warnings about keys that a step removes: the key of the current login, and the keys of other steps.
 */

import { type Diagnostic, lockoutWarning, type PlanContext, warningAt } from "../../framework/index.ts";
import { fingerprintOf, type KeyLine } from "../shared/openssh/public-key.ts";
import { editKeys, keysIn, revokeKeys } from "./edit.ts";
import { type KeyFiles, keyFileName, locate } from "./facts.ts";
import { declaredMembers } from "./members.ts";
import { linesIn, userFiles } from "./other-files.ts";
import type { AuthorizedKey } from "./schema.ts";

/** Returns a lockout warning if the step removes the key that the run logs in with, or gives that key new options. */
export function ownKeyWarning(
  settings: AuthorizedKey,
  facts: KeyFiles,
  { login }: PlanContext,
  prior: AuthorizedKey | undefined,
): readonly Diagnostic[] {
  if (login === undefined || login.user !== settings.user) return [];
  const grant = ({ before, key }: KeyLine): string => [...before, key].join(" ");
  const others = userFiles(facts).flatMap(linesIn);
  const remaining = [...editKeys(facts.lines, settings, prior), ...revokeKeys(others, settings, prior)];
  const after = new Set(keysIn(remaining).map(grant));
  const lost = keysIn([...facts.lines, ...others]).find(
    (entry) =>
      (login.key === undefined || login.key === entry.key) &&
      !after.has(grant(entry)) &&
      !after.has(entry.key),
  );
  if (lost === undefined) return [];
  const logsIn = login.key === undefined ? "may be logged in" : "logs in";
  return [
    lockoutWarning(
      "key",
      `This run ${logsIn} as ${login.user} with the key ${fingerprintOf(lost)}, which this step removes or restricts. Make sure that the next run can log in with another key.`,
    ),
  ];
}

/** Returns a warning if `exclusive` would remove a key that another step adds to the same file. */
export function otherStepsWarning(settings: AuthorizedKey, { provided }: PlanContext): readonly Diagnostic[] {
  if (settings.exclusive !== true || settings.state === "absent") return [];
  const own = new Set(declaredMembers(settings));
  if (
    ![...(provided?.("conn3x_authorized_key") ?? [])].some(
      (one) => one.startsWith(`${keyFileName(settings)} `) && !own.has(one),
    )
  )
    return [];
  const detail = `Another step, or another instance of this step, adds a key to ${locate(settings)}, but "exclusive" removes that key. Declare all keys in one step, for example with key = join("\\n", …).`;
  return [
    warningAt("exclusive", "managed-key-removed", "Step removes a key that another step manages", detail),
  ];
}
