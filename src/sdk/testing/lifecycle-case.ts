/** @module Defines the format of a test case for the resource lifecycle tests. */
import type { PlainObject } from "../../values/plain-data.ts";

/**
 * Describes how to create, update and tamper with one object in the contract suite. Scripts are POSIX shell code that
 * runs directly on the host, bypassing the provider. Each function receives `root`, a directory on the host that is
 * reserved for the test case.
 */
export interface LifecycleCase {
  /** The resource type to test, such as `conn3x_file`. */
  readonly type: string;
  /** A label that distinguishes multiple test cases for the same resource type. */
  readonly title?: string;
  /** Returns a shell script that prepares the host before the resource under test is created. */
  readonly prepare?: (root: string) => string;
  /** Returns the initial settings of the resource under test. Any paths should be inside the test directory `root`. */
  readonly settings: (root: string) => PlainObject;
  /**
   * The name of the one setting that keeps its value in the unknown-value tests. All other settings become "known after
   * apply".
   */
  readonly known?: string;
  /** Returns settings that cause an in-place update. Omit this if the resource type cannot be updated in place. */
  readonly edited?: (root: string) => PlainObject;
  /** Returns settings that force the resource to be replaced. Omit this if the resource type is never replaced. */
  readonly another?: (root: string) => PlainObject;
  /**
   * The setting that the plan should report as forcing replacement in the replacement test. Defaults to the value of
   * this test case's `known` field.
   */
  readonly anotherBy?: string;
  /**
   * Additional settings that force replacement, each with a new value. These replacements are planned but not applied.
   */
  readonly otherIdentities?: PlainObject;
  /** Whether the test case's in-place update changes only the state, without running any commands on the host. */
  readonly editedRunsNothing?: boolean;
  /** The reason that the plan is expected to give for the update. By default, a configuration change is expected. */
  readonly editedBecause?: "triggers";
  /**
   * A script that modifies the object on the host, and the attribute paths that a refresh should then report as drift.
   */
  readonly drift?: { readonly script: (root: string) => string; readonly paths: readonly string[] };
  /**
   * Returns a shell script that verifies the object on the host. It must succeed after `settings` is applied and fail
   * after `edited` is applied. Omit it if the resource type does not change the host.
   */
  readonly proof?: (root: string) => string;
  /**
   * Returns a script that deletes the managed object from the host behind the provider's back. Omit this if the object
   * cannot be deleted.
   */
  readonly vanish?: (root: string) => string;
  /**
   * Whether the managed object is left on the host by default when the resource is destroyed, even though Conn3x
   * created it. A `disabled` object stays, but a refresh reports it as missing.
   */
  readonly staysWhenRemoved?: boolean | "disabled";
  /**
   * Whether a refresh skips contacting the host for this resource type, as it does for actions such as a service
   * restart (rule C10).
   */
  readonly isNeverRead?: boolean;
  /** Whether applying this resource type succeeds even if the host is unreachable. */
  readonly needsNoHost?: boolean;
  /** Whether `revision` is always null, as it is for the built-in reads. */
  readonly hasNoRevision?: boolean;
}
