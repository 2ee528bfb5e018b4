/**
 * @module What the contract suite has to know of a kind. Each file in `kinds/` exports one `contract`.
 */
import type { LifecycleCase } from "../../src/sdk/testing/lifecycle-case.ts";
import type { PlainObject } from "../../src/values/plain.ts";

export interface KindContract {
  readonly type: string;
  /** Settings that `validate` accepts. */
  readonly valid: PlainObject;
  /** Edits of those that it refuses, each with the setting that the error names: one at least for each checked setting. */
  readonly invalid: readonly (readonly [PlainObject, string])[];
  /** Objects that need no root and stay below the test's directory. They also go through the wire and real engines. */
  readonly life?: readonly Omit<LifecycleCase, "type">[];
  /** Objects that need a lab host. */
  readonly labLife?: readonly Omit<LifecycleCase, "type">[];
  /** One for each setting that `drift.ignore` accepts. */
  readonly owned?: readonly Omit<OwnedCase, "type">[];
  /** What names the first object in an import id, where that is not its `id`. */
  readonly importedAs?: string;
  /** Why the first apply after an import writes the object again. Unset: it leaves the host as it is. */
  readonly rewrittenAfterImport?: string;
  /** Why a step kind has no `imported`. Unset: it can be imported. */
  readonly notImported?: string;
  /** Why a step kind has no `on_remove`, and leaves the host as it is when its step goes. Unset: it has one. */
  readonly notRemoved?: string;
  /** For each part that none of the objects has: why it does not apply. */
  readonly leftOut?: Readonly<Partial<Record<LifePart, string>>>;
  /**
   * The file, relative to `test/e2e`, that runs the rows on a lab host by calling `labContractSuite`: kinds whose tools take
   * long to install share a host with their other tests. Default: `contract.test.ts`.
   */
  readonly labTest?: string;
}

export type LifePart = "proof" | "drift" | "vanish" | "edited" | "another";

/** A setting that is left to somebody else. Scripts are POSIX sh, run on the host without the product. */
export interface OwnedCase {
  readonly type: string;
  readonly setting: string;
  readonly prepare?: (root: string) => string;
  /** Settings of an object that sets it, below `root` where it has a path. */
  readonly settings: (root: string) => PlainObject;
  /** What somebody does to it on the host. */
  readonly byHand: (root: string) => string;
  /** Succeeds while it is as they left it. */
  readonly theirs: (root: string) => string;
  /** An edit of other settings. */
  readonly beside: PlainObject;
  /** Succeeds when that edit has been made; unset: it changes nothing on the host. */
  readonly done?: (root: string) => string;
  /** Whether `warn` is not tried: for kinds with slow tools, where another row goes the same way. */
  readonly ignoreOnly?: boolean;
  /** Whether it takes a lab host. */
  readonly lab?: boolean;
  /** Whether only root can do it. */
  readonly needsRoot?: boolean;
}
