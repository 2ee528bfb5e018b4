/** @module Defines the representation of values. See `value.ts` for an overview and for the constructors. */
import type { BigFloat } from "./big-float.ts";
import type { Type } from "./type.ts";

/** Constraints on an unknown value. These are the subset of OpenTofu's refinements that Conn3x uses. */
export interface UnknownValueRefinement {
  readonly notNull?: boolean;
  /** A known prefix of the final string. */
  readonly prefix?: string;
  readonly minLength?: number;
  readonly maxLength?: number;
}

const unknownBrand = Symbol.for("conn3x.unknown");

/** A placeholder for data that is only known after apply. */
export class Unknown {
  static {
    // The marker that `instanceof` checks is set on the prototype, so that it does not affect copying or comparing
    // values.
    Object.defineProperty(Unknown.prototype, unknownBrand, { value: true });
  }

  /** Makes `instanceof` accept every copy of this class. Conn3x and `conn3x/kind` are separate bundles that exchange values. */
  static [Symbol.hasInstance](value: unknown): boolean {
    return typeof value === "object" && value !== null && unknownBrand in value;
  }

  constructor(readonly refinement?: UnknownValueRefinement) {}
}

/**
 * A flag on a value. `sensitive` hides the value in all output, and `ephemeral` keeps it out of the state and the plan.
 */
export type ValueMark = "sensitive" | "ephemeral";

/** The content of a {@link Value}, without its type and marks. */
export type ValuePayload =
  | null
  | Unknown
  | string
  | boolean
  | BigFloat
  | readonly Value[]
  | ReadonlyMap<string, Value>;

/** A typed value, which may be null, unknown or marked. */
export interface Value {
  readonly type: Type;
  readonly data: ValuePayload;
  /** The marks of this value, if any. The elements of a collection carry their marks separately. */
  readonly marks?: ReadonlySet<ValueMark>;
}
