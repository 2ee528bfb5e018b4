/**
 * @module `conn3x/constructs`: the API for writing Conn3x configurations in TypeScript, either in a CDK Terrain or
 * CDKTF stack or in a standalone {@link App}. See docs/guides/typescript.md.
 */

export { App, type AppProps, type Aspect } from "./app.ts";
export { Conn3xProvider, type Conn3xProviderProps } from "./cdk.ts";
export { synthesize } from "./synthesize.ts";
export { SynthesisError } from "./synthesis-target.ts";

export { Circuit, type CircuitProps } from "./circuit.ts";
export { Procedure, type ProcedureProps } from "./procedure.ts";
export {
  type Condition,
  Handler,
  type HandlerOptions,
  Module,
  type ModuleOptions,
  Step,
  type StepOptions,
} from "./step-handler-module.ts";
export { Maintenance, type MaintenanceActionOptions, type MaintenanceOptions } from "./maintenance.ts";
export { Block, type BlockProps, Output, type OutputProps, Variable, type VariableProps } from "./blocks.ts";
export type { ReadyMadeCircuits } from "./circuits.generated.ts";
export type { Dependency } from "./block-construct.ts";

export { expr, localPath } from "./expression.ts";
export { each, type Host, host } from "./circuit.ts";
export type { Expression, Input, Inputs, Reference, UntypedExpression } from "./input-types.ts";

export { declareKind, type Definition, type Kind } from "./kind.ts";
export * from "./kinds.generated.ts";
