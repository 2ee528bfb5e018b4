/**
 * @module Implements reading and importing for a plug-in's resource type by calling its Query, Parse, Observe and
 * Import methods. The facts gathered from the host are an opaque JSON string that only the plug-in interprets.
 */

import { isDeepStrictEqual } from "node:util";
import { quoted } from "../../diagnostics/quote-names.ts";
import { sanitizeLine } from "../../diagnostics/terminal-text.ts";
import { script } from "../../host/shell/script.ts";
import { type FactQuery, type ReadResult, ResponseError } from "../../resources/framework/fact-query.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { InvalidPluginResponseError, type PluginMethodCaller } from "./client.ts";
import { type PluginJsonValue, service } from "./grpc-service.ts";
import { encodeObject } from "./requests.ts";
import type { Found as WireFound } from "./resource.generated.ts";
import { type PluginDeclaredAttributes, parseAttributes, requireShellSafe } from "./responses.ts";
import type { PluginResourceDeclaration } from "./validate-schema-response.ts";
import { findMissingSecrets, fingerprint } from "./write-only-attributes.ts";

export type PluginResourceType = StepKind<string, PluginJsonValue>;

/**
 * The marker that is printed after a query script succeeds. Without it, the empty output of a failed script could be
 * misread as "the resource does not exist".
 */
const completionMarker = "conn3x-query-complete";

export function createReadHooks(call: PluginMethodCaller, declaration: PluginResourceDeclaration) {
  const { schema, ownAttributes, has } = declaration;
  const observed = (factsJson: string, object: PlainObject) =>
    call(service.observe, { factsJson, object: encodeObject(schema, object) }, ({ foreign, observedJson }) =>
      foreign
        ? undefined
        : mergeObservedValues(
            ownAttributes,
            object,
            parseAttributes(observedJson, ownAttributes, "observed"),
          ),
    );
  const imported = (id: string) =>
    call(service.import, { id }, ({ settingsJson }) =>
      parseAttributes(settingsJson, ownAttributes, "identity"),
    );
  return {
    facts: createFactQuery(call, declaration),
    observe: (facts, object) => ({
      ...(observed(facts, object) ?? object),
      ...findMissingSecrets(schema, facts, object),
    }),
    fingerprint,
    exists: (facts, object) => observed(facts, object) !== undefined,
    ...(has("Import") && { imported }),
  } satisfies Partial<PluginResourceType>;
}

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

function mergeObservedValues(
  ownAttributes: PluginDeclaredAttributes,
  object: PlainObject,
  observedValues: PlainObject,
): PlainObject {
  const result = { ...object };
  for (const [name, { observed, optional, computed, default: defaultValue }] of ownAttributes) {
    if (!observed) continue;
    const value = observedValues[name];
    if (value === undefined)
      throw new InvalidPluginResponseError(`is missing the observed attribute ${quoted(name)}`);
    // Leave an unset optional attribute as null to avoid a spurious diff. However, if the value on the host differs
    // from the attribute's default, report it as drift.
    const isUnset = optional && !computed && (object[name] ?? null) === null;
    if (!isUnset || (defaultValue !== undefined && !isDeepStrictEqual(value, defaultValue)))
      result[name] = value;
  }
  return result;
}
