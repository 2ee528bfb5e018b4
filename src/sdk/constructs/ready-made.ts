/**
 * @module What the `source` of a module says about its variables and outputs: those of ready-made circuits have types.
 */
import type { ReadyMadeCircuits } from "./circuits.generated.ts";
import type { Inputs } from "./input.ts";

type ReadyMade = keyof ReadyMadeCircuits;

/** `variables` may be left out where all have a default. */
type Given<Variables> = object extends Variables
  ? { variables?: Inputs<Variables> }
  : { variables: Inputs<Variables> };

export type CallOf<Source extends string> = Source extends ReadyMade
  ? Given<ReadyMadeCircuits[Source]["variables"]>
  : {
      /** Values of the module's variables. Synthesis checks their names, `conn3x validate` their values. */
      variables?: Record<string, unknown>;
    };

/** A misspelt name of a ready-made circuit is not taken for any other source. */
export type KnownSource<Source extends string> = Source extends ReadyMade
  ? Source
  : Source extends `conn3x//${string}`
    ? ReadyMade
    : Source;

export type OutputsOf<Source extends string, Declared> = Source extends ReadyMade
  ? ReadyMadeCircuits[Source]["outputs"]
  : Declared;
