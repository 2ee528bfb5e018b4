/**
 * @module Implements the read hooks of a kind by calling a resource plug-in's Query, Parse, Observe and Import methods.
 * The facts are a JSON string whose structure the plug-in defines.
 */

import { isDeepStrictEqual } from "node:util";
import { quoted } from "../../diagnostics/quoted.ts";
import { sanitizeLine } from "../../diagnostics/terminal-text.ts";
import { script } from "../../host/shell/script.ts";
import { type FactQuery, type ReadResult, ResponseError } from "../../resources/framework/fact-query.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import type { PlainObject } from "../../values/plain.ts";
import { type OwnAttributes, settingsIn, shellText } from "./answers.ts";
import { BadAnswer, type Call } from "./client.ts";
import type { Declaration } from "./declaration.ts";
import { wireObject } from "./requests.ts";
import type { Found as WireFound } from "./resource.generated.ts";
import { service, type WireValue } from "./service.ts";
import { fingerprint, missingSecrets } from "./write-only.ts";

export type ProgramKind = StepKind<string, WireValue>;

/**
 * The marker that is printed after a successful query. It prevents a failed query from being mistaken for absent
 * objects.
 */
const complete = "conn3x-query-complete";

export function readingParts(call: Call, declaration: Declaration) {
  const { schema, own, has } = declaration;
  const observed = (factsJson: string, object: PlainObject) =>
    call(service.observe, { factsJson, object: wireObject(schema, object) }, ({ foreign, observedJson }) =>
      foreign ? undefined : withObserved(own, object, settingsIn(observedJson, own, "observed")),
    );
  const imported = (id: string) =>
    call(service.import, { id }, ({ settingsJson }) => settingsIn(settingsJson, own, "identity"));
  return {
    facts: factsOf(call, declaration),
    observe: (facts, object) => ({
      ...(observed(facts, object) ?? object),
      ...missingSecrets(schema, facts, object),
    }),
    fingerprint,
    exists: (facts, object) => observed(facts, object) !== undefined,
    ...(has("Import") && { imported }),
  } satisfies Partial<ProgramKind>;
}

const factsOf = (call: Call, { schema, queried }: Declaration): FactQuery<string, WireValue> => ({
  subject: (object) =>
    wireObject(schema, Object.fromEntries(queried.map((name) => [name, object[name] ?? null]))),
  // Use a separate channel, because a script that hangs or exits in the shared shell would break the queries of other
  // kinds.
  ownChannel: () => ({ timeout: 60 }),
  buildScript: (subjects, acts = false) =>
    call(
      service.query,
      { subjects: [...subjects], acts },
      (answer) =>
        script`(eval ${shellText(answer.script)})
# shellcheck disable=SC2181 # Inside a condition, the shell would ignore set -e in the query.
[ $? -eq 0 ] && printf ${complete}`,
    ),
  parse(output, subjects) {
    if (output.subarray(-complete.length).toString() !== complete)
      throw new ResponseError("could not be read because the plug-in's query failed", {
        failureCause: "query-failed",
      });
    const request = { subjects: [...subjects], stdout: output.subarray(0, -complete.length) };
    return call(service.parse, request, ({ found }) => {
      if (found.length !== subjects.length)
        throw new BadAnswer(`contains ${found.length} results instead of ${subjects.length}`);
      return found.map(foundOf);
    });
  },
});

function foundOf({ state }: WireFound): ReadResult<string> {
  if (state.case === "unreadable") return { state: "unreadable", why: sanitizeLine(state.value) };
  if (state.case === "factsJson") return { state: "present", facts: state.value };
  if (state.case === "absent" && state.value) return { state: "absent" };
  throw new BadAnswer("contains a result that does not set facts, absent or unreadable");
}

function withObserved(own: OwnAttributes, object: PlainObject, seen: PlainObject): PlainObject {
  const result = { ...object };
  for (const [name, { observed, optional, computed, default: standard }] of own) {
    if (!observed) continue;
    const value = seen[name];
    if (value === undefined) throw new BadAnswer(`is missing the observed attribute ${quoted(name)}`);
    // An unset setting stays null, unless it has a default and the host's value differs from that default.
    const isUnset = optional && !computed && (object[name] ?? null) === null;
    if (!isUnset || (standard !== undefined && !isDeepStrictEqual(value, standard))) result[name] = value;
  }
  return result;
}
