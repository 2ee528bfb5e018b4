import { spend, stepCost } from "../python/budget.ts";
import { fail, Marker } from "../python/marker.ts";
import { createTuple, PythonObject, type Value } from "../python/value.ts";
import type { MacroDefinition } from "../syntax/syntax-tree.ts";
import { evaluate } from "./evaluate.ts";
import type { Scope } from "./scope.ts";
import { getScopeNames } from "./scope-names.ts";

/**
 * Creates a macro, or the `caller` of a call block.
 * @param render returns the output of the body, given the scope that holds the arguments
 */
export function createMacro(
  { parameters, body }: MacroDefinition,
  outer: Scope,
  render: (scope: Scope) => Value,
): Value {
  outer.chargeRetention();
  spend(parameters.length * stepCost);
  const defaults = parameters.flatMap(({ fallback }) => fallback ?? []);
  const { used } = getScopeNames(body, defaults);
  const takes = (special: string) => used.has(special) && !parameters.some(({ name }) => name === special);
  return new PythonObject("Macro", undefined, (args, keywords) => {
    const scope = outer.enter(body);
    scope.base = undefined;
    const rest = new Map(keywords);
    const bindKeyword = (name: string): boolean => {
      const reason = `The macro's parameter "${name}" has no argument.`;
      scope.assign(name, rest.has(name) ? rest.get(name)! : new Marker("undefined", reason));
      return rest.delete(name);
    };
    const omitted = [];
    for (const [i, parameter] of parameters.entries()) {
      if (i < args.length) scope.assign(parameter.name, args[i]!);
      else if (!bindKeyword(parameter.name)) omitted.push(parameter);
    }
    if (takes("caller")) bindKeyword("caller");
    if (takes("varargs")) scope.assign("varargs", createTuple(args.slice(parameters.length)));
    else if (args.length > parameters.length) fail("The macro is called with too many arguments.");
    if (takes("kwargs")) scope.assign("kwargs", rest);
    else if (rest.has("caller")) fail('The macro of a "call" tag must use "caller".');
    else if (rest.size > 0) fail("The macro is called with an unknown or repeated keyword argument.");
    for (const { name, fallback } of omitted) if (fallback) scope.assign(name, evaluate(fallback, scope));
    return render(scope);
  });
}
