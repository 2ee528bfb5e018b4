/**
 * @module Stops a storage kind from acting on another disk that has taken the configured name.
 *
 * A refresh cannot report the error, because that would also block the edit of the configuration that resolves it. Instead it
 * keeps the stored object and sets `identity_error`, and the plan fails. An apply compares the identity again.
 *
 * A refresh also keeps the object while its disk is absent, and sets `device_missing`. That is drift and not an error, because an
 * earlier step may attach the disk.
 */
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import type { Plain, PlainObject } from "../../../values/plain.ts";
import { attributesOf, bool, string } from "../../../values/schema/schema.ts";
import { hostLook, type StepKind } from "../../framework/kind.ts";
import { asRefusal, lasting } from "../../framework/obstacles.ts";
import type { Found } from "../../framework/reading.ts";

export interface IdentityCheck<F> {
  /** The setting that names the device. */
  readonly setting: string;
  /** Further settings whose edit may resolve a mismatch. */
  readonly resolvedBy?: readonly string[];
  /**
   * Compares the host with the identity in the state.
   *
   * @param recorded the stored object
   * @param want the planned object; the stored one in a refresh or removal
   * @returns complete sentences that describe the mismatch; undefined if there is none
   */
  readonly mismatch: (facts: F, recorded: PlainObject, want: PlainObject) => string | undefined;
  /** Whether the disk with the recorded identity may only be detached. Unset: the object does not depend on the disk's presence. */
  readonly isDetached?: (facts: F, recorded: PlainObject) => boolean;
}

const code = "device-identity-mismatch";
const summary = "Device identity does not match the state";
const forget = "`conn3x state rm ADDRESS` (or `tofu state rm`)";

const deviceMissing = bool({
  computed: true,
  observed: true,
  describe: "True while the disk in the state is not attached; otherwise null. The state keeps its UUID.",
});

/** Returns the kind with the computed attribute `identity_error`, and with the check in its plans, applies and removals. */
export function withIdentityCheck<F, S extends Plain>(
  kind: StepKind<F, S>,
  { setting, resolvedBy = [], mismatch, isDetached }: IdentityCheck<F>,
): StepKind<F, S> {
  const changeAdvice = `If the disk has a new name, change ${setting} to it; names in /dev/disk/by-id are stable. If the disk or volume was replaced on purpose, forget this step with ${forget}, and the next apply uses the new one.`;
  const removalAdvice = `Nothing is removed. Forget this step with ${forget}, which leaves the disks and /etc/fstab unchanged.`;
  const check = (found: Found<F>, prior: PlainObject, want: PlainObject, advice: string): Diagnostic[] => {
    const isSameName = kind.id.of(prior) === kind.id.of(want);
    const problem = found.state === "present" && isSameName ? mismatch(found.facts, prior, want) : undefined;
    return problem === undefined ? [] : [errorDiagnostic(code, summary, `${problem} ${advice}`)];
  };
  const identityError = string({
    computed: true,
    observed: true,
    hostEffect: false,
    reveals: [setting],
    describe:
      "How the host differs from the identity in the state; null if it matches. Plans fail while it is set.",
  });
  const attributes = {
    ...kind.schema.attributes,
    identity_error: identityError,
    ...(isDetached && { device_missing: deviceMissing }),
  };
  const recordedNames = attributesOf(kind.schema).flatMap(([name, { recorded }]) => (recorded ? [name] : []));
  const isMissing = (facts: F, object: PlainObject): boolean =>
    typeof object.uuid === "string" && isDetached?.(facts, object) === true;
  return {
    ...kind,
    schema: { ...kind.schema, attributes },
    isOurs: (facts, object, made) =>
      mismatch(facts, object, object) !== undefined ||
      isMissing(facts, object) ||
      (kind.isOurs?.(facts, object, made) ?? true),
    observe(facts, object) {
      const problem = mismatch(facts, object, object) ?? null;
      if (problem !== null) return { ...object, identity_error: problem };
      if (isMissing(facts, object)) return { ...object, identity_error: null, device_missing: true };
      return {
        ...kind.observe(facts, object),
        identity_error: null,
        ...(isDetached && { device_missing: null }),
      };
    },
    plan(diff, local) {
      const problem = diff.get("identity_error");
      if (typeof problem === "string" && ![setting, ...resolvedBy].some((name) => diff.hasChange(name)))
        diff.veto(setting, code, summary, `${problem} ${changeAdvice}`);
      diff.setNew("identity_error", null);
      if (isDetached !== undefined) {
        // A blank disk that an earlier step attaches gets a new identity.
        if (diff.get("device_missing") === true) for (const name of recordedNames) diff.setNewComputed(name);
        diff.setNew("device_missing", null);
      }
      kind.plan?.(diff, local);
    },
    planCheck(want, found, around) {
      // The planned UUID is unknown when the step moves to another host, where the stored one does not apply.
      const prior = typeof want.uuid === "string" ? around?.prior : undefined;
      const errors = prior === undefined ? [] : check(found, prior, want, changeAdvice);
      return errors.length > 0 ? errors.map(lasting) : (kind.planCheck?.(want, found, around) ?? []);
    },
    leftover: (prior) =>
      prior.identity_error === null
        ? undefined
        : hostLook(kind, {
            object: prior,
            about: kind.type,
            means: (found) => check(found, prior, prior, removalAdvice),
          }),
    operate(want, found, prior, ...rest) {
      const errors = prior === undefined ? [] : check(found, prior, want, changeAdvice);
      return errors.length > 0 ? errors.map(asRefusal) : kind.operate(want, found, prior, ...rest);
    },
    remove(prior, found, ...rest) {
      const errors = check(found, prior, prior, removalAdvice);
      return errors.length > 0 ? errors.map(asRefusal) : kind.remove(prior, found, ...rest);
    },
  };
}
