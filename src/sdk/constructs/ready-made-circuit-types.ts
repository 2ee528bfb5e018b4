/**
 * @module Infers the types of a module's variables and outputs from its `source`. Only ready-made circuits have known
 * types.
 */
import type { ReadyMadeCircuits } from "./circuits.generated.ts";
import type { Inputs } from "./input-types.ts";

type ReadyMadeCircuitSource = keyof ReadyMadeCircuits;

/** The `variables` option of a module call, which is optional if every variable has a default. */
type VariablesOption<Variables> = object extends Variables
  ? { variables?: Inputs<Variables> }
  : { variables: Inputs<Variables> };

export type ModuleVariables<Source extends string> = Source extends ReadyMadeCircuitSource
  ? VariablesOption<ReadyMadeCircuits[Source]["variables"]>
  : {
      /**
       * The values of the module's input variables. Synthesis checks the names, and `conn3x validate` checks the
       * values.
       */
      variables?: Record<string, unknown>;
    };

/**
 * A module source. Sources that start with `conn3x//` must name a ready-made circuit, so that typos are compile errors.
 */
export type CheckedModuleSource<Source extends string> = Source extends ReadyMadeCircuitSource
  ? Source
  : Source extends `conn3x//${string}`
    ? ReadyMadeCircuitSource
    : Source;

export type ModuleOutputs<Source extends string, Declared> = Source extends ReadyMadeCircuitSource
  ? ReadyMadeCircuits[Source]["outputs"]
  : Declared;
