/**
 * @module Implements reading and importing for a plug-in's resource type by calling its Query, Parse, Observe and
 * Import methods. The facts gathered from the host are an opaque JSON string that only the plug-in interprets.
 */

import { quoted } from "../../diagnostics/quote-names.ts";
import { sanitizeLine } from "../../diagnostics/terminal-text.ts";
import { script } from "../../host/shell/script.ts";
import { type FactQuery, type ReadResult, ResponseError } from "../../resources/framework/fact-query.ts";
import type { Plain, PlainObject } from "../../values/plain-data.ts";
import { InvalidPluginResponseError, type PluginMethodCaller } from "./client.ts";
import { type PluginJsonValue, service } from "./grpc-service.ts";
import { callPlanCheck } from "./planning-hooks.ts";
import { encodeObject } from "./requests.ts";
import type { Found as WireFound } from "./resource.generated.ts";
import { type PluginDeclaredAttributes, parseAttributes, requireShellSafe } from "./responses.ts";
import type { PluginDefinition, PluginResourceDeclaration } from "./validate-schema-response.ts";
import { findMissingSecrets, fingerprint } from "./write-only-attributes.ts";

/**
 * The marker that is printed after a query script succeeds. Without it, the empty output of a failed script could be
 * misread as "the resource does not exist".
 */
const completionMarker = "conn3x-query-complete";

export function createReadHooks(
  call: PluginMethodCaller,
  declaration: PluginResourceDeclaration,
): Pick<PluginDefinition, "read" | "import"> {
  const { schema, ownAttributes, occupies, has } = declaration;
  return {
    read: {
      query: createFactQuery(call, declaration),
      absent: null,
      exists: ({ settings, facts }) => !isForeign(call, encodeObject(schema, settings), facts),
      values: ({ settings, facts }) => ({
        ...call(
          service.observe,
          { factsJson: facts, object: encodeObject(schema, settings) },
          ({ foreign, observedJson }) =>
            foreign
              ? {}
              : selectManagedValues(
                  ownAttributes,
                  settings,
                  parseAttributes(observedJson, ownAttributes, "observed"),
                ),
        ),
        ...findMissingSecrets(schema, facts, settings),
      }),
      secret: ({ facts, setting }) => ({ fingerprint: fingerprint(facts, setting) }),
      onFailure({ settings, isSet, failure, phase, context }) {
        if (phase === "plan")
          return has("PlanCheck")
            ? callPlanCheck(call, declaration, { planned: settings, found: failure, context })
            : [];
        const why = failure.state === "unreadable" ? failure.why : "does not exist";
        const detail = `${occupies.id.format({ settings, isSet })} ${why}. The object was not changed.`;
        return [{ do: "refuse", code: "host-read-failed", summary: "Failed to read from the host", detail }];
      },
    },
    ...(has("Import") && {
      import: {
        parse: ({ id }) =>
          call(service.import, { id }, ({ settingsJson }) =>
            parseAttributes(settingsJson, ownAttributes, "identity"),
          ),
      },
    }),
  };
}

/** Checks whether the facts describe another object in the place of the managed one. */
export const isForeign = (call: PluginMethodCaller, object: PluginJsonValue, factsJson: string): boolean =>
  call(service.observe, { factsJson, object }, ({ foreign }) => foreign);

const createFactQuery = (
  call: PluginMethodCaller,
  { schema, queried }: PluginResourceDeclaration,
): FactQuery<string, PluginJsonValue> => ({
  subject: (object) =>
    encodeObject(schema, Object.fromEntries(queried.map((name) => [name, object[name] ?? null]))),
  // Run the plug-in's query in a separate SSH channel. Other resource types share one shell, and a script that hangs or
  // exits there would break their queries too.
  ownChannel: () => ({ timeout: 60 }),
  buildScript: (subjects, acts = false) =>
    call(
      service.query,
      { subjects: [...subjects], acts },
      (response) =>
        script`(eval ${requireShellSafe(response.script)})
# shellcheck disable=SC2181 # Inside a condition, the shell would ignore set -e in the query.
[ $? -eq 0 ] && printf ${completionMarker}`,
    ),
  parse(output, subjects) {
    if (output.subarray(-completionMarker.length).toString() !== completionMarker)
      throw new ResponseError("could not be read because the plug-in's query failed", {
        failureCause: "query-failed",
      });
    const request = { subjects: [...subjects], stdout: output.subarray(0, -completionMarker.length) };
    return call(service.parse, request, ({ found }) => {
      if (found.length !== subjects.length)
        throw new InvalidPluginResponseError(
          `contains ${found.length} results instead of ${subjects.length}`,
        );
      return found.map(decodeReadResult);
    });
  },
});

function decodeReadResult({ state }: WireFound): ReadResult<string> {
  if (state.case === "unreadable") return { state: "unreadable", why: sanitizeLine(state.value) };
  if (state.case === "factsJson") return { state: "present", facts: state.value };
  if (state.case === "absent" && state.value) return { state: "absent" };
  throw new InvalidPluginResponseError("contains a result that does not set facts, absent or unreadable");
}

function selectManagedValues(
  ownAttributes: PluginDeclaredAttributes,
  object: PlainObject,
  observedValues: PlainObject,
): PlainObject {
  const result: Record<string, Plain> = {};
  for (const [name, { observed, optional, computed }] of ownAttributes) {
    if (!observed) continue;
    const value = observedValues[name];
    if (value === undefined)
      throw new InvalidPluginResponseError(`is missing the observed attribute ${quoted(name)}`);
    // An optional attribute that has neither a value nor a default is not managed, so it stays null.
    if (!optional || computed || (object[name] ?? null) !== null) result[name] = value;
  }
  return result;
}
