/** @module Defines the record that `src/core/objects/object-peers.ts` keeps for each shared object. */
import type { Value } from "../../values/value.ts";

/** The latest known state of any instance that manages an object. */
export interface ObjectPeer {
  readonly state: Value;
  readonly private: Uint8Array;
  /** Whether this run has applied the instance. Its records then replace those of all other instances. */
  readonly isApplied: boolean;
}
