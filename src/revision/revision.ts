/**
 * @module Plans and assigns the `revision` attribute, which changes exactly when an apply changes the host.
 *
 * A revision is 16 random hexadecimal digits (rule C1). The plan compares the stored object with the planned one, including
 * computed attributes such as a content hash (C4), but without settings that do not affect the host (C3). It keeps the
 * revision if they are equal, and otherwise plans it as unknown (C2). The apply replaces an unknown revision with a new
 * one, or with the old one if the update has left the object as it was (C5). The handlers that list the revision in their
 * `triggers` follow it: see `handlers/decide-handler-run.ts`.
 */
import { randomInt } from "node:crypto";
import { getFields, setPath } from "../values/nested-values.ts";
import { at } from "../values/path.ts";
import { stringType } from "../values/type.ts";
import { isNull, isUnknown, stringValue, unknownValue, type Value } from "../values/value.ts";
import { toOnboardedRevision } from "./handlers/markers.ts";
import type { OnboardingDecision } from "./onboarding-decision.ts";

/**
 * Returns the revision to plan: the stored one, or an unknown value if the apply may change the host.
 *
 * @param stored the stored revision, or undefined for a new object
 * @param changesHost whether a step differs from its stored object (see `touchesHost`), or whether a handler runs
 */
export const planRevision = (stored: Value | undefined, changesHost: boolean): Value =>
  stored === undefined || isNull(stored) || changesHost ? unknownValue(stringType) : stored;

/** The facts about an apply that determine its revision. */
export interface AppliedChange {
  /** The revision to keep, because the object is as it was when it had that revision. */
  readonly kept?: string | undefined;
  /** The effect of `-adopt`, if the apply has not changed the host. A new revision is then marked (rule C18). */
  readonly onboarding?: OnboardingDecision | undefined;
}

/** Returns an applied object with its revision. A revision that was known in the plan is left unchanged. */
export function assignRevision(object: Value, { kept, onboarding }: AppliedChange = {}): Value {
  if (!isUnknown(getFields(object)!.get("revision")!)) return object;
  const revision = kept ?? generateRevision();
  const isOnboarded = kept === undefined && onboarding !== undefined && onboarding.outcome !== "runs";
  return setPath(object, at("revision"), stringValue(isOnboarded ? toOnboardedRevision(revision) : revision));
}

/** `randomInt` draws from a buffer, whereas each call of `randomBytes` starts a job in OpenSSL. */
const generateEightDigits = (): string =>
  randomInt(2 ** 32)
    .toString(16)
    .padStart(8, "0");

/** Returns 16 random hexadecimal digits. */
export const generateRevision = (): string => generateEightDigits() + generateEightDigits();

/** Checks whether a string has the form of a revision (rule C1). */
export const isRevision = (text: string): boolean => /^[\da-f]{16}$/.test(text);
