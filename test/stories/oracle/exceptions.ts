/** @module Recognises the exceptions to G3 that generated stories can reach. `docs/guarantees.md` links to them. */
import { isDeepStrictEqual } from "node:util";
import type { Step } from "../story.ts";
import { getKind, modifiesHost, type PlannedChange } from "./planned-change.ts";
import type { Difference } from "./snapshot.ts";

/** The problems that are only a warning because the apply may resolve them, with the errors that it otherwise reports. */
const warnedFailures = [
  // Only the apply updates the package lists.
  { warning: "Package not found", error: /package\s+lists\s+do\s+not\s+contain/, needsOtherChange: false },
  { warning: "Failed to read the Git repository", error: /fatal: repository/, needsOtherChange: true },
  {
    warning: "Checkout has local changes",
    error: /These files were edited on the host/,
    needsOtherChange: true,
  },
];

/** Returns whether a step failed for a reason that its plan had warned about. */
export function failsAsWarned(plan: readonly PlannedChange[], planText: string, applyText: string): boolean {
  const step = /^\W*Error: .*\s+with (story \/ \w+)/m.exec(applyText)?.[1];
  return warnedFailures.some(
    ({ warning, error, needsOtherChange }) =>
      new RegExp(`^Warning: ${warning}\\s+with ${step} `, "m").test(planText) &&
      error.test(applyText) &&
      (!needsOtherChange || plan.filter(modifiesHost).length > 1),
  );
}

/** Returns whether an apply failed because the host assigned a declared ID to an account that the same apply created. */
export function losesIdToNewAccount(
  steps: readonly Step[],
  differences: readonly Difference[],
  applyText: string,
): boolean {
  const [, type, name] = /The (user|group) (\S+) already has the [GU]ID/.exec(applyText) ?? [];
  const [database, setting] = type === "user" ? ["passwd", "uid"] : ["group", "gid"];
  return (
    differences.some(({ key, before }) => key === `${database}:${name}` && before === "absent") &&
    !steps.some(({ kind, settings }) => kind === type && settings.name === name && setting in settings)
  );
}

/** Returns whether a notifying step was edited while another step managed the same object with other settings. */
export function mayDeclareChangeOfPeer(before: readonly Step[], after: readonly Step[]): boolean {
  const identify = ({ kind, settings }: Step) => `${kind} ${settings.path ?? settings.name}`;
  // The edits of one file have the same path, but are different objects.
  const isWholeObject = ({ kind }: Step) => ["user", "group", "download", "file", "directory"].includes(kind);
  return before.some((step) => {
    const edited = after.find(({ name }) => name === step.name);
    if (!step.notifies || edited === undefined || isDeepStrictEqual(edited.settings, step.settings))
      return false;
    return (
      isWholeObject(step) &&
      before.some(
        (peer) =>
          peer !== step &&
          identify(peer) === identify(step) &&
          !isDeepStrictEqual(peer.settings, step.settings),
      )
    );
  });
}

/** Returns whether a new `absent` step shares its plan with a kind whose files are only known on the host. */
export const mayBeCreatedByOther = (change: PlannedChange, changes: readonly PlannedChange[]): boolean =>
  getKind(change) === "absent" &&
  change.change.before === null &&
  changes.some((other) => ["authorized_key", "sshd"].includes(getKind(other)));
