/**
 * @module Wraps the evaluator for the Common Expression Language (https://cel.dev). This module is bundled separately.
 */
import { type CelInput, celEnv, isCelError, parse, plan } from "@bufbuild/cel";
import { strings } from "@bufbuild/cel/ext";

export type { CelInput };
export type CelProgram = (variables: Record<string, CelInput>) => {
  readonly value?: unknown;
  readonly error?: string;
};

const environment = celEnv({ funcs: strings });

/**
 * Compiles a CEL expression to a function that evaluates it.
 *
 * @throws Error if the expression has a syntax error
 */
export function compileCel(text: string): CelProgram {
  const program = plan(environment, parse(text));
  return (variables) => {
    const value = program(variables);
    return isCelError(value) ? { error: value.message } : { value };
  };
}
