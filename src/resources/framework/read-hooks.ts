/** @module The `read` hooks of a step definition, which turn the facts of a host into setting values. */

import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { Plain } from "../../values/plain-data.ts";
import type { Problems, ReturnedValues } from "./common-definition.ts";
import type { Difference } from "./drift-descriptions.ts";
import type { FactQuery, ReadPurpose, ReadResult } from "./fact-query.ts";
import type { IsIgnoredAccessor, IsSetAccessor, ObjectRequest } from "./object-request.ts";
import type { AnsibleProbe, CommandResponse, Probe, Refusal } from "./operation.ts";
import type { PlanContext } from "./plan-context.ts";
import type { Displayed, Planned, SettingName, Stored } from "./typed-settings.ts";

/** The input of {@link ReadHooks.values}. */
export interface ReadRequest<S, F> extends IsSetAccessor<S>, IsIgnoredAccessor<S> {
  /**
   * The settings from the state. When the host is read again to verify an apply, these are the desired settings
   * instead.
   */
  readonly settings: Stored<S>;
  readonly facts: F;
  /**
   * Whether the object is being imported. During an import, only the settings parsed from the import ID have values.
   */
  readonly isImport: boolean;
}

/** The input of a hook in {@link ReadHooks.differences}. */
export interface DriftDescriptionRequest<S, F> {
  readonly expected: Displayed<S>;
  readonly found: Displayed<S>;
  /**
   * The data read from the host, and the expected settings. It is undefined if the data is unavailable or must not be
   * shown.
   */
  readonly host: { readonly facts: F; readonly settings: Stored<S> } | undefined;
}

/** The input of {@link ReadHooks.exists}. */
export interface ExistsRequest<S, F> extends ObjectRequest<S> {
  readonly facts: F;
  /** Whether Conn3x created the object. It is false if the object already existed or has not been created yet. */
  readonly wasCreated: boolean | undefined;
  /** Whether the object is being imported. */
  readonly isImport: boolean;
}

/**
 * Whether an object exists. There are three cases between true and false:
 *
 * - `empty`: the host has nothing to adopt or import, but the instance stays in the state, and `values` reports any
 *   difference as drift. An example is a package that is not installed.
 * - `remains`: the object is missing, but has left records on the host. If its step is removed, `delete` is still called.
 * - `replica`: the host copies the object from another one, where its secrets are checked for drift. A new step counts as
 *   its creator, because it created the original, so that a removal still ends access after the hosts have swapped roles.
 */
export type Existence = boolean | "empty" | "remains" | "replica";

/** The input of {@link ReadHooks.onFailure}. */
export interface ReadFailureRequest<S> extends ObjectRequest<S> {
  /** The failed read. During planning, it is `notKnownYet` if the object's path or name is only known after apply. */
  readonly failure: Exclude<ReadResult<never>, { readonly state: "present" }>;
  readonly phase: "plan" | "apply" | "delete";
  /** The object from the state during an apply. It is undefined in the other phases, and if the object is being created. */
  readonly prior: Stored<S> | undefined;
  /**
   * Information about the rest of the run, such as the changes that other steps plan. It is only set during planning.
   */
  readonly context: PlanContext | undefined;
}

/**
 * The hooks for a second, possibly expensive query about one existing object. It is only sent if the first query's
 * facts are not sufficient.
 */
export interface FollowUpHooks<S, F> {
  /** Returns the follow-up request to send to the host, or undefined if the first query returned enough information. */
  readonly buildProbe: (
    request: ObjectRequest<S> & {
      readonly facts: F;
      readonly purpose: ReadPurpose;
      /**
       * Whether the read is for the plan or the apply of the step's removal.
       * @internal
       */
      readonly isRemoval?: boolean;
    },
  ) => Probe | AnsibleProbe | undefined;
  /**
   * Parses the response to the follow-up request and merges it into the facts from the first query.
   * @throws ResponseError if the response is malformed
   */
  readonly parse: (request: { readonly response: CommandResponse; readonly facts: F }) => F;
}

/** The value of a write-only setting on a host. */
export type HostSecret =
  | {
      /**
       * The SHA-256 of the value in lower-case hexadecimal, or undefined if it cannot be determined. If the host only has
       * a derived value, such as a salted hash, it is any string that changes with that value.
       */
      readonly fingerprint: string | undefined;
    }
  | {
      /** The values that the step may have written, starting with the one that is in effect. A secret form requires them. */
      readonly candidates: readonly Plain[];
    };

/** The hooks that read an object from the host and convert the result into setting values. */
export interface ReadHooks<S, F, Q extends Plain, A, N extends string = never> {
  /** The query that reads all objects of this resource type from a host with a single script, and parses the output. */
  readonly query: FactQuery<F, Q, Planned<S>>;
  /**
   * The value that hooks receive as `facts` if the object does not exist, usually null. If this is omitted, a missing
   * object is treated as a read failure.
   */
  readonly absent?: A;
  readonly followUp?: FollowUpHooks<S, NoInfer<F>>;
  /**
   * Returns whether the managed object exists. Return false if only its container exists, such as a file without the
   * managed line, or if a different object is in its place. A step with `state = "absent"` counts as existing. So does
   * an object with a value that the settings cannot express, because Conn3x would otherwise delete it with the step.
   * Default: true.
   */
  readonly exists?: (request: ExistsRequest<S, NoInfer<F>>) => Existence;
  /**
   * Converts the facts into refreshed setting values. If the host's value is equivalent to the configured one, return
   * the configured form. Otherwise every refresh reports spurious drift.
   */
  readonly values: (request: ReadRequest<S, NoInfer<F>>) => ReturnedValues<S, N>;
  /**
   * Returns warnings about conditions that an apply cannot repair, such as another file that overrides the value. Every
   * refresh reports them, whereas {@link PlanHooks.check} runs only for an object that changes.
   */
  readonly warnings?: (request: ReadRequest<S, NoInfer<F>>) => Problems;
  /**
   * Describes drift in readable sentences for attributes that only summarise it, such as a digest or a boolean flag.
   * Plans, drift reports and errors show the sentences instead of the attribute. Return undefined to show the
   * attribute's values. Pass text from the host through `excerpt`, and never quote a secret.
   */
  readonly differences?: {
    readonly [K in keyof S]?: (
      request: DriftDescriptionRequest<S, NoInfer<F>>,
    ) => readonly Difference[] | undefined;
  };
  /**
   * Returns the exact values on the host that the observed settings resolve to, such as a package's full version. See
   * `AttributeOptions.fits`.
   */
  readonly exactNames?: (request: ReadRequest<S, NoInfer<F>>) => { readonly [K in keyof S]?: string | null };
  /** Returns the host's value of a write-only setting, so that a refresh can detect its drift. */
  readonly secret?: (request: {
    readonly settings: Stored<S>;
    readonly facts: NoInfer<F>;
    readonly setting: SettingName<S>;
  }) => HostSecret;
  /**
   * Returns the errors to report if the object cannot be read. In that case the other hooks are skipped and the host is
   * not changed. Defaults to `reportReadFailure` with the name of the resource type.
   */
  readonly onFailure?: (request: ReadFailureRequest<S>) => readonly (Diagnostic | Refusal)[];
}
