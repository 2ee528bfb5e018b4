/** @module The parsed form of a line in the state journal. */

import type { InstanceKey, ParsedResourceAddress } from "../../../values/address.ts";
import type { StateInstance, StateOutput } from "../state.ts";

export type JournalEntry =
  | (ParsedResourceAddress & { readonly kind: "put" | "begin"; readonly instance: StateInstance })
  | {
      readonly kind: "remove" | "settle" | "update";
      readonly resource: string;
      readonly key: InstanceKey;
      /** The key of the deposed object to remove. Absent if the entry refers to the current object. */
      readonly deposed?: string;
    }
  | { readonly kind: "note"; readonly text: string }
  | { readonly kind: "outputs"; readonly outputs: ReadonlyMap<string, StateOutput> };
