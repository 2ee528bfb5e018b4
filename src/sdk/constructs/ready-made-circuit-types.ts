/**
 * @module Infers the TypeScript types of a module's variables and outputs from its `source`. Types are available only
 * for the modules that ship with Conn3x (`conn3x//...`).
 */
import type { ReadyMadeCircuits } from "./circuits.generated.ts";
import type { Inputs } from "./input-types.ts";

type ReadyMadeCircuitSource = keyof ReadyMadeCircuits;

/** The `variables` option of a module call, which is optional if every variable has a default. */
type ModuleVariablesOption<Variables> = object extends Variables
  ? { variables?: Inputs<Variables> }
  : { variables: Inputs<Variables> };

export type ModuleVariables<Source extends string> = Source extends ReadyMadeCircuitSource
  ? ModuleVariablesOption<ReadyMadeCircuits[Source]["variables"]>
  : {
      /**
       * The values of the module's input variables. Synthesis checks the names, and `conn3x validate` checks the
       * values.
       */
      variables?: Record<string, unknown>;
    };

/**
 * A module's `source` string. If it starts with `conn3x//`, it must name a module that ships with Conn3x, so a typo
 * causes a compile error.
 */
export type CheckedModuleSource<Source extends string> = Source extends ReadyMadeCircuitSource
  ? Source
  : Source extends `conn3x//${string}`
    ? ReadyMadeCircuitSource
    : Source;

export type ModuleOutputs<Source extends string, Declared> = Source extends ReadyMadeCircuitSource
  ? ReadyMadeCircuits[Source]["outputs"]
  : Declared;
