/** @module Recognises the exceptions to G3 that generated stories can reach. `docs/concepts/guarantees.md` states them. */
import { isDeepStrictEqual } from "node:util";
import type { Step } from "../story.ts";
import type { Difference } from "./snapshot.ts";

/** The problems that are only a warning if another change could resolve them, with the errors that the apply reports. */
const warnedFailures: readonly (readonly [warning: RegExp, error: RegExp])[] = [
  [/^Warning: Package not found/m, /package\s+lists\s+do\s+not\s+contain/],
  [/^Warning: Failed to read the Git repository/m, /fatal: repository/],
  [/^Warning: Checkout has local changes/m, /These files were edited on the host/],
];

/** Returns whether an apply failed for a reason that the plan had warned about. */
export const failsAsWarned = (planText: string, applyText: string): boolean =>
  warnedFailures.some(([warning, error]) => warning.test(planText) && error.test(applyText));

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

/** Returns whether a notifying step was edited while another step of its kind managed the same object. */
export function mayDeclareChangeOfPeer(before: readonly Step[], after: readonly Step[]): boolean {
  const identify = ({ kind, settings }: Step) => `${kind} ${settings.path ?? settings.name}`;
  // The edits of one file have the same path, but are different objects.
  const isWholeObject = ({ kind }: Step) => ["user", "group", "download", "file", "directory"].includes(kind);
  return before.some((step) => {
    const edited = after.find(({ name }) => name === step.name);
    if (!step.notifies || edited === undefined || isDeepStrictEqual(edited.settings, step.settings))
      return false;
    return isWholeObject(step) && before.some((peer) => peer !== step && identify(peer) === identify(step));
  });
}
