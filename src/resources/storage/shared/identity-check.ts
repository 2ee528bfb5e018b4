/**
 * @module Prevents storage resources from modifying the wrong disk when a name such as `/dev/sdb` now refers to a
 * different one.
 *
 * A refresh must not fail on a mismatch, because the user could then not apply a corrected configuration. Instead, it
 * keeps the prior state and sets `identity_error`. The plan fails unless the configuration resolves the mismatch, and
 * the apply checks again.
 *
 * If the disk is detached, a refresh keeps the prior state and sets `device_missing`. This is only drift, because an
 * earlier step may attach the disk.
 */
import {
  type ApplyRequest,
  type Attribute,
  asRefusal,
  bool,
  type Desired,
  type Diagnostic,
  type Displayed,
  defineHostCheck,
  defineStep,
  errorDiagnostic,
  markPersistent,
  type Plain,
  type Planned,
  type SettingDeclarations,
  type SettingName,
  type SettingsDiff,
  type StepDefinition,
  type Stored,
  string,
} from "../../framework/index.ts";

/**
 * Declares the computed `identity_error` attribute, which reports that a device's UUID does not match the state.
 * @param setting the name of the setting that holds the device path
 */
export const identityError = <N extends string>(setting: N) =>
  string({
    computed: true,
    observed: true,
    hostEffect: false,
    reveals: [setting],
    description:
      "How the device differs from the one in the state, or null if they match. A difference fails the plan.",
  });

/**
 * The computed `device_missing` attribute, for resource types that can detect a detached disk
 * ({@link DeviceIdentityChecks.isDetached}).
 */
export const deviceMissing = bool({
  computed: true,
  observed: true,
  description: "True if the recorded disk is detached, and null otherwise. Its UUID remains in the state.",
});

type DeviceIdentityAttributes = {
  readonly uuid: Attribute<string>;
  readonly identity_error: Attribute<string>;
};

/** The desired settings, prior state and host facts that {@link DeviceIdentityChecks.findPreconditionError} checks. */
export type DevicePreconditionRequest<S, F> = Pick<
  ApplyRequest<S, F>,
  "desired" | "facts" | "prior" | "isIgnored"
>;

/** The checks that prevent a storage resource from modifying the wrong device. */
export interface DeviceIdentityChecks<S, F> {
  /** The name of the setting that holds the device path, such as `source` for a mount. */
  readonly setting: SettingName<S>;
  /** Other settings that the user can edit to resolve a UUID mismatch, such as `type` after a disk was reformatted. */
  readonly resolvedBy?: readonly SettingName<S>[];
  /**
   * Compares the device on the host with the UUID in the state.
   *
   * @param recorded the prior state
   * @param target the planned values, or the prior state during a refresh or destroy
   * @returns complete sentences that describe the mismatch, or undefined if the device matches
   */
  readonly mismatch: (
    facts: F,
    recorded: Planned<S> | Stored<S>,
    target: Planned<S> | Stored<S> | Desired<S>,
  ) => string | undefined;
  /**
   * Returns whether the disk appears to be detached from the host, in which case the resource stays in the state. Omit
   * this hook if the resource can exist without its disk.
   */
  readonly isDetached?: (facts: F, recorded: Planned<S> | Stored<S>) => boolean;
  /**
   * Returns an error if the change cannot be applied. Storage resources use this hook instead of `preconditions`, which
   * runs before the UUID check and could therefore advise the user to erase the wrong disk.
   */
  readonly findPreconditionError: (request: DevicePreconditionRequest<S, F>) => Diagnostic | undefined;
}

const code = "device-identity-mismatch";
const summary = "Device identity does not match the state";
const removedBlock = `a "removed" block with destroy = false, as "conn3x explain ${code}" shows`;
const removalAdvice = `Nothing was removed. To leave the disks and /etc/fstab unchanged, delete or rename the step and add ${removedBlock}.`;

/**
 * Defines a storage resource type. Before every refresh, plan, apply and destroy, it verifies that the device still has
 * the UUID that is stored in the state.
 */
export function defineStorageStep<
  S extends SettingDeclarations & DeviceIdentityAttributes,
  F,
  Q extends Plain,
  N extends string = never,
>(
  definition: StepDefinition<S, F, Q, never, N> & { readonly preconditions?: never },
  {
    setting,
    resolvedBy = [],
    mismatch,
    isDetached,
    findPreconditionError,
  }: DeviceIdentityChecks<NoInfer<S>, NoInfer<F>>,
): ReturnType<typeof defineStep> {
  const { settings, occupies, read, plan } = definition;
  const changeAdvice = `If the disk has a new name, update "${setting}", preferably to a stable path in /dev/disk/by-id. If you replaced the disk or volume on purpose, rename the step and add ${removedBlock}.`;

  function checkIdentity(
    facts: F,
    prior: Stored<S> | undefined,
    target: Planned<S> | Stored<S> | Desired<S>,
    advice: string,
  ): Diagnostic | undefined {
    if (prior === undefined || !occupies.id.from.every((name) => Object.is(prior[name], target[name])))
      return undefined;
    const problem = mismatch(facts, prior, target);
    return problem === undefined ? undefined : errorDiagnostic(code, summary, `${problem} ${advice}`);
  }

  const isMissing = (facts: F, recorded: Planned<S> | Stored<S>): boolean =>
    typeof recorded.uuid === "string" && isDetached?.(facts, recorded) === true;

  function planIdentity(typedDiff: SettingsDiff<S>): void {
    // TypeScript cannot resolve the types of single settings while `S` is a type parameter.
    const diff = typedDiff as unknown as SettingsDiff<
      DeviceIdentityAttributes & { device_missing: typeof deviceMissing }
    >;
    const problem = diff.get("identity_error");
    if (typeof problem === "string" && ![setting, ...resolvedBy].some((name) => typedDiff.hasChange(name)))
      typedDiff.veto(setting, code, summary, `${problem} ${changeAdvice}`);
    diff.setNew("identity_error", null);
    if (isDetached === undefined) return;
    // Plan the UUIDs as unknown while the disk is missing. An earlier step may attach a blank disk, which will get new
    // UUIDs.
    if (diff.get("device_missing") === true)
      for (const [name, { recorded }] of Object.entries(settings))
        if (recorded) typedDiff.setNewComputed(name);
    diff.setNew("device_missing", null);
  }

  const kind: ReturnType<typeof defineStep> = defineStep<S, F, Q, never, N>({
    ...definition,
    read: {
      ...read,
      exists: (request) =>
        mismatch(request.facts, request.settings, request.settings) !== undefined ||
        isMissing(request.facts, request.settings) ||
        (read.exists?.(request) ?? true),
      differences: {
        ...read.differences,
        identity_error: ({
          found: { identity_error },
        }: {
          readonly found: Displayed<DeviceIdentityAttributes>;
        }) =>
          typeof identity_error === "string"
            ? [{ text: `The device does not match the state. ${identity_error}` }]
            : [],
        ...(isDetached && {
          device_missing: ({ found }: { readonly found: { readonly device_missing?: unknown } }) =>
            found.device_missing ? [{ text: "The disk is not attached." }] : [],
        }),
      } as NonNullable<typeof read.differences>,
      values(request) {
        const { facts, settings: recorded } = request;
        const problem = mismatch(facts, recorded, recorded) ?? null;
        const isAbsent = problem === null && isMissing(facts, recorded);
        // The cast is safe because every value is optional, but TypeScript cannot infer that while `N` is a type
        // parameter.
        const values =
          problem === null && !isAbsent ? read.values(request) : ({} as ReturnType<typeof read.values>);
        return {
          ...values,
          identity_error: problem,
          ...(isDetached && problem === null && { device_missing: isAbsent || null }),
        };
      },
    },
    plan: {
      ...plan,
      modify(request) {
        planIdentity(request.diff);
        plan?.modify?.(request);
      },
      check(request) {
        const { planned, known, facts, prior } = request;
        // Skip the disk identity check if the planned UUID is unknown. This happens when the step moves to another
        // host, where the stored UUID does not apply.
        const error = typeof planned.uuid === "string" && checkIdentity(facts, prior, planned, changeAdvice);
        if (error) return [markPersistent(error)];
        const unmet = known && findPreconditionError({ ...request, desired: known });
        const others = plan?.check?.({ ...request, meetsPreconditions: unmet === undefined }) ?? [];
        return unmet === undefined ? others : [unmet, ...others];
      },
    },
    apply(request) {
      const error =
        checkIdentity(request.facts, request.prior, request.desired, changeAdvice) ??
        findPreconditionError(request);
      return error === undefined ? definition.apply(request) : [asRefusal(error)];
    },
    delete(request) {
      const error = checkIdentity(request.facts, request.prior, request.prior, removalAdvice);
      return error === undefined ? (definition.delete?.(request) ?? []) : [asRefusal(error)];
    },
    removal: {
      ...definition.removal,
      checkLeftovers: ({ prior }) =>
        prior.identity_error === null
          ? undefined
          : defineHostCheck(kind, {
              // The casts are safe, because the prior state and the facts come from this resource type. The framework
              // only passes them around untyped.
              object: prior as Stored<DeviceIdentityAttributes>,
              evaluate(found) {
                const error =
                  found.state === "present" && checkIdentity(found.facts as F, prior, prior, removalAdvice);
                return error ? [error] : [];
              },
            }),
    },
  });
  // List `identity_error` and `device_missing` last, because they are rarely relevant. Plans and the reference
  // documentation show attributes in schema order.
  const { identity_error, device_missing, ...others } = kind.schema.attributes;
  const attributes = {
    ...others,
    identity_error: identity_error!,
    ...(device_missing && { device_missing }),
  };
  return { ...kind, schema: { ...kind.schema, attributes } };
}
