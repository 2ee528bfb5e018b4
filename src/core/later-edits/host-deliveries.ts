/** @module Defines the effects of delivering steps that later steps depend on. */
import type { ReadResult } from "../../resources/framework/fact-query.ts";

/** What the delivering steps of a run have found or done, which their claims do not show. */
export interface HostDeliveries {
  /** The paths of the edited files that the run may deliver again. Their current content is then irrelevant. */
  readonly pending: Set<string>;
  /** The paths of the files from which the plan removes edits by delivering them again. */
  readonly restoring: Set<string>;
  /** The paths of the files from which the run has removed edits by delivering them again, or that `-adopt` had to edit. */
  readonly restored: Set<string>;
  /** The facts of the steps whose metadata a delivering step has set for them, from before that change. */
  readonly original: Map<string, ReadResult<unknown>>;
}
