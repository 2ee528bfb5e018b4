/** @module Defines the representation of values. See `value.ts` for an overview and for the constructors. */
import type { BigFloat } from "./big-float.ts";
import type { Type } from "./type.ts";

/**
 * Facts that are already known about a "known after apply" value, such as that it is not null. OpenTofu calls these
 * refinements, and Conn3x supports a subset of them.
 */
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

  /**
   * Makes `instanceof` work across bundles. Conn3x and `conn3x/kind` each bundle their own copy of this class and pass
   * values to each other.
   */
  static [Symbol.hasInstance](value: unknown): boolean {
    return typeof value === "object" && value !== null && unknownBrand in value;
  }

  readonly refinement?: UnknownValueRefinement | undefined;

  constructor(refinement?: UnknownValueRefinement) {
    this.refinement = refinement;
  }
}

/**
 * A flag on a value. `sensitive` hides the value in all output, and `ephemeral` keeps it out of the state and the plan.
 */
export type ValueMark = "sensitive" | "ephemeral";

/** The raw data of a {@link Value}, without type or sensitivity information. */
export type ValuePayload =
  null | Unknown | string | boolean | BigFloat | readonly Value[] | ReadonlyMap<string, Value>;

/** The parts of a string. They alternate between public text and secrets, and the first and the last are public. */
export type Division = readonly string[];

/** A typed HCL value, which may be null, unknown, sensitive or ephemeral. */
export interface Value {
  readonly type: Type;
  readonly data: ValuePayload;
  /** Flags that mark this value as sensitive or ephemeral. Elements of a collection are marked separately. */
  readonly marks?: ReadonlySet<ValueMark>;
  /**
   * The parts of a sensitive string that a template has built. It still describes that text if `data` has been replaced,
   * so read it with `getDivision`.
   */
  readonly division?: Division;
}
