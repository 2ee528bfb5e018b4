/** @module Binds `each` in the expressions of a later step that are copied into an earlier step. */
import type { StepDeclaration } from "../declare/declaration.ts";
import type { CircuitNameScope } from "./scope.ts";
import type { SyntaxNodeBuilder } from "./syntax-builder.ts";

/** The variables of the generated `for` expressions. The prefix avoids collisions with user-defined names. */
export const keyVariable = "conn3x_key";
export const valueVariable = "conn3x_value";

/**
 * Returns the meaning of `each` for a later step. It refers to the variables of a generated `for` expression if that step
 * has its own `for_each`, and otherwise to the host.
 */
export const bindLaterStepEach = ({ forEach }: StepDeclaration, scope: CircuitNameScope) =>
  forEach === undefined
    ? { key: scope.hostName, value: scope.host }
    : {
        key: (at: SyntaxNodeBuilder) => at.path(keyVariable),
        value: (at: SyntaxNodeBuilder) => at.path(valueVariable),
      };
