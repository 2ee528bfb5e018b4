/** @module The test data that the contract suite needs for a kind. Each file in `kinds/` exports one `contract`. */
import type { LifecycleCase } from "../../src/sdk/testing/lifecycle-case.ts";
import type { PlainObject } from "../../src/values/plain-data.ts";

export interface KindContract {
  readonly type: string;
  /** Settings that `validate` accepts. */
  readonly valid: PlainObject;
  /**
   * Overrides of `valid` that must be rejected, each with the setting that the error names. Every validated setting
   * needs at least one.
   */
  readonly invalid: readonly (readonly [PlainObject, string])[];
  /**
   * Lifecycle cases that do not need root and stay inside the test directory. They also run over the plugin protocol
   * and with real engines.
   */
  readonly life?: readonly Omit<LifecycleCase, "type">[];
  /** Lifecycle cases that need a lab host. */
  readonly labLife?: readonly Omit<LifecycleCase, "type">[];
  /** One ownership case for each setting that `drift.ignore` accepts. */
  readonly owned?: readonly Omit<OwnershipCase, "type">[];
  /** The part of the import ID that identifies the object of the first case, if it differs from the object's `id`. */
  readonly importedAs?: string;
  /**
   * The reason why the first apply after an import rewrites the object. If unset, that apply must not change the host.
   */
  readonly rewrittenAfterImport?: string;
  /** Whether the object grants access, so that removing its step revokes it even after an import. */
  readonly revokesImported?: true;
  /**
   * The settings of the first case that the host does not record, and that the user must add to the result of
   * `-generate-config-out`. If unset, the generated configuration must plan no changes.
   */
  readonly notGenerated?: readonly string[];
  /** The reason why a step kind does not support import. If unset, the kind must define `imported`. */
  readonly notImported?: string;
  /**
   * The reason why a step kind has no `on_remove` and leaves the host unchanged when its step is removed. If unset, the
   * kind must support removal.
   */
  readonly notRemoved?: string;
  /** For each lifecycle check that no case of the kind includes, the reason why it does not apply. */
  readonly leftOut?: Readonly<Partial<Record<LifecycleCheck, string>>>;
  /**
   * The test file, relative to `test/e2e`, that runs the cases on a lab host by calling `labContractSuite`. This lets
   * kinds whose tools are slow to install share a host with their other tests. Default: `contract.test.ts`.
   */
  readonly labTest?: string;
}

export type LifecycleCheck = "proof" | "drift" | "vanish" | "edited" | "another";

/** A test case for an externally managed setting. Its scripts are POSIX sh and run on the host without Conn3x. */
export interface OwnershipCase {
  readonly type: string;
  readonly setting: string;
  readonly prepare?: (root: string) => string;
  /** Returns the settings of an object that includes `setting`. Any paths are below `root`. */
  readonly settings: (root: string) => PlainObject;
  /** Returns a script that changes the setting on the host, outside of Conn3x. */
  readonly byHand: (root: string) => string;
  /** Returns a script that succeeds if the external change is still in place. */
  readonly theirs: (root: string) => string;
  /** An edit of other settings, which must not revert the external change. */
  readonly beside: PlainObject;
  /**
   * Returns a script that succeeds if the edit of the other settings was applied. Unset if that edit does not change
   * the host.
   */
  readonly done?: (root: string) => string;
  /** Whether the case needs a lab host. */
  readonly lab?: boolean;
  /** Whether the case needs root. */
  readonly needsRoot?: boolean;
}
