/** @module Records the instances that a run has seen on one host. */
import type { Kind } from "../../resources/framework/kind.ts";
import type { Value } from "../../values/value.ts";
import type { PrivateData } from "../stored/private-data.ts";

/** One instance at the moment when the provider has planned or applied it. */
export interface RecordedInstance {
  readonly kind: Kind;
  /** The stored object, or null for a create. */
  readonly prior: Value;
  /** The planned or applied object, or null for a delete. */
  readonly planned: Value;
  /** The private data of the stored object, or of the result of the apply. */
  readonly data: PrivateData;
  /** `forgotten` is a planned delete that leaves the object on the host regardless of its settings. */
  readonly stage: "planned" | "forgotten" | "applied";
}

/** The instances of one host. Recording is cheap, because most hosts of a large plan have no change that needs them. */
export class HostRecord {
  /** The instances in the order of the provider's calls. An instance appears once for each call. */
  readonly instances: RecordedInstance[] = [];
}
