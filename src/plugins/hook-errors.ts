/**
 * @module Reports an exception from a plug-in's hook as an error of that plug-in, instead of a defect in Conn3x.
 */

import { errorDiagnostic } from "../diagnostics/diagnostic.ts";
import { describeErrorLocation, ExternalCodeError } from "../diagnostics/internal-error.ts";
import { quoted } from "../diagnostics/quoted.ts";
import { isResponseError } from "../resources/framework/fact-query.ts";
import type { Kind } from "../resources/framework/kind.ts";

/**
 * Returns a copy of the kind whose hooks throw an `ExternalCodeError` that names the plug-in. The error includes the
 * location of the exception but not its message, which may contain a secret. Functions that a hook returns, such as the
 * parts of a split query, are not wrapped.
 *
 * @param plugin the plug-in's name in `conn3x.json`
 */
export function attributeHookErrors(plugin: string, kind: Kind): Kind {
  const fault = (error: unknown) => {
    const detail = `The kind ${quoted(kind.name)} of the plug-in ${quoted(plugin)} threw an exception: ${describeErrorLocation(error)}. The exception message is hidden because it may contain a secret. Set CONN3X_TRACE=1 to show the stack trace. Fix the plug-in, or report this to its author.`;
    return new ExternalCodeError({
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
          // Parsers throw a ResponseError to report an unreadable object, so it is not a plug-in failure.
          throw isResponseError(error) ? error : fault(error);
        }
      };
    if (Array.isArray(member)) return member.map(guard);
    if (typeof member !== "object" || member?.constructor !== Object) return member;
    return Object.fromEntries(Object.entries(member).map(([name, inner]) => [name, guard(inner)]));
  }

  return guard(kind) as Kind;
}
