/** @module Defines the test cases for the contract suite. */
import type { PlainObject } from "../../values/plain-data.ts";

/**
 * Describes how to create, update and tamper with one object in the contract suite. Scripts are POSIX shell code that
 * runs directly on the host, bypassing the provider. Each function receives `root`, a directory on the host that is
 * reserved for the test case.
 */
export interface LifecycleCase {
  /** The resource type to test, such as `conn3x_file`. */
  readonly type: string;
  /** A label that distinguishes multiple test cases for the same kind. */
  readonly title?: string;
  /** Returns a script that sets up the object's prerequisites. */
  readonly prepare?: (root: string) => string;
  /** Returns the initial settings of the object. Any paths should be inside `root`. */
  readonly settings: (root: string) => PlainObject;
  /**
   * The name of the one setting that keeps its value in the unknown-value tests. All other settings become "known after
   * apply".
   */
  readonly known?: string;
  /** Returns the settings for an in-place update of the object. Omit it if the kind has nothing to update. */
  readonly edited?: (root: string) => PlainObject;
  /** Returns settings that force replacement of the object. Omit it if no setting forces replacement. */
  readonly another?: (root: string) => PlainObject;
  /**
   * The name of the setting that is expected to force replacement when the `another` settings are applied. Defaults to
   * the setting named by `known`.
   */
  readonly anotherBy?: string;
  /**
   * Additional settings that force replacement, each with a new value. These replacements are planned but not applied.
   */
  readonly otherIdentities?: PlainObject;
  /** Whether the update changes only the state and runs nothing on the host. */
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
  /** Returns a script that deletes the object from the host. Omit it if the object cannot be deleted. */
  readonly vanish?: (root: string) => string;
  /** Whether the object stays on the host by default when its step is removed, even though Conn3x created it. */
  readonly staysWhenRemoved?: boolean;
  /**
   * Whether a refresh never contacts the host for this resource type. This is true for actions such as a service
   * restart (rule C10).
   */
  readonly isNeverRead?: boolean;
  /** Whether applying this resource type succeeds even if the host is unreachable. */
  readonly needsNoHost?: boolean;
}
