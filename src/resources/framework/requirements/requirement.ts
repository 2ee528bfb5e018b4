/** @module Describes the prerequisites of a step. */
import type { ReadResult } from "../fact-query.ts";

/**
 * A prerequisite for applying a step: a user or group must exist, or the host must have enough free disk space.
 *
 * @template F the data that is read from the host for the step
 */
export type Requirement<F = unknown> = AccountRequirement | DiskSpaceRequirement<F>;

/** A requirement that a user or group exists on the host. */
export interface AccountRequirement {
  readonly type: "user" | "group";
  readonly name: string;
  /** The name of the setting that refers to the user or group. */
  readonly attribute: string;
  /**
   * Whether the apply can succeed even if the user or group is missing. The plan then reports no error, and only warns
   * if the name looks like a typo.
   */
  readonly optional?: boolean;
}

/** A requirement for free disk space on the host. */
export interface DiskSpaceRequirement<F = unknown> {
  readonly type: "space";
  /** The path of the file that will occupy the space. */
  readonly path: string;
  readonly bytes: number;
  readonly attribute: string;
  /** Returns true if the file's current state on the host shows that no additional disk space is needed. */
  readonly isMet: (found: ReadResult<F>) => boolean;
}
