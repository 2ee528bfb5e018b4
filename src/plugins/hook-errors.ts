/**
 * @module Reports exceptions from a plug-in's code as failures of that plug-in, so that they are not mistaken for bugs
 * in Conn3x.
 */

import { errorDiagnostic } from "../diagnostics/diagnostic.ts";
import { describeErrorLocation, ThirdPartyCodeError } from "../diagnostics/internal-error.ts";
import { quoted } from "../diagnostics/quote-names.ts";
import { isResponseError } from "../resources/framework/fact-query.ts";
import type { Kind } from "../resources/framework/kind.ts";

/**
 * Wraps the functions of a resource type that a plug-in defines, so that their exceptions are rethrown as a
 * `ThirdPartyCodeError` that names the plug-in. The error shows where the exception was thrown, but omits its message,
 * which may contain a secret. Callbacks that these functions return are not wrapped.
 * @param plugin the plug-in's name in `conn3x.json`
 */
export function attributeHookErrors(plugin: string, kind: Kind): Kind {
  const fault = (error: unknown) => {
    const detail = `The step kind ${quoted(kind.name)} from the plug-in ${quoted(plugin)} threw an exception: ${describeErrorLocation(error)}. The exception message is hidden because it may contain a secret. Set CONN3X_TRACE=1 to show the stack trace. Fix the plug-in, or report this to its author.`;
    return new ThirdPartyCodeError({
      ...errorDiagnostic("plugin-failed", "Plug-in failed", detail),
      cause: error,
    });
  };

  function guard(member: unknown): unknown {
    if (typeof member === "function")
      return function (this: unknown, ...args: unknown[]) {
        try {
          return member.apply(this, args);
        } catch (error) {
          // A parser throws ResponseError when it cannot read the host's output. That is not a bug in the plug-in, so
          // it is rethrown unchanged.
          throw isResponseError(error) ? error : fault(error);
        }
      };
    // Data keeps its identity, because a hook may compare its facts with the value of `read.absent`.
    if (!containsFunction(member)) return member;
    if (Array.isArray(member)) return member.map(guard);
    return Object.fromEntries(Object.entries(member as object).map(([name, inner]) => [name, guard(inner)]));
  }

  return guard(kind) as Kind;
}

const containsFunction = (value: unknown): boolean =>
  typeof value === "function" ||
  ((Array.isArray(value) || value?.constructor === Object) && Object.values(value).some(containsFunction));
