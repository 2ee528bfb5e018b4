/** @module Adapts a circuit to a procedure run, which has no prior state. */
import type { CircuitDeclaration } from "../declare/declaration.ts";

/** Marks a procedure, or a circuit that a procedure calls, so that each of its steps is compiled on its own. */
export function adaptToProcedure(circuit: CircuitDeclaration): CircuitDeclaration {
  return { ...circuit, isInProcedure: true };
}
