/** @module Binds `each` in the expressions of a later step that are copied into an earlier step. */
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import type { StepDeclaration } from "../declare/declaration.ts";
import type { CircuitNameScope } from "./scope.ts";
import type { SyntaxNodeBuilder } from "./syntax-builder.ts";

/** The variables of the generated `for` expressions. The prefix avoids collisions with user-defined names. */
const keyVariable = "conn3x_key";
const valueVariable = "conn3x_value";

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

/**
 * Returns a list with one value for each element of a later step's `for_each`.
 *
 * @param collection the resolved `for_each`. If it is undefined, the value is returned unchanged.
 * @param value an expression in which `each` was resolved with {@link bindLaterStepEach}
 */
export const repeatForLaterStep = (
  collection: Expression | undefined,
  value: Expression,
  build: SyntaxNodeBuilder,
): Expression =>
  collection === undefined
    ? value
    : build.forTuple({ keyName: keyVariable, valueName: valueVariable, collection, value });
