/** @module Defines the declaration of an ephemeral resource type. `src/core/ephemeral` opens the resources. */
import type { ResourceSchema } from "../../values/schema/schema.ts";

/** A type of `ephemeral` block. It reads a secret on the controller, and its result is never stored. */
export interface EphemeralResourceType {
  /** The first label of the `ephemeral` block, such as `conn3x_sops`. */
  readonly type: string;
  /** An HCL example for the reference documentation. */
  readonly example: string;
  readonly schema: ResourceSchema;
}
