/** @module Builds the facts of a mock host from those of its system and those that the test file gives. */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { suggestOrListChoices } from "../../diagnostics/suggestions.ts";
import { describeSampleHost, factsKind, parseFacts, sampleSystems } from "../../resources/index.ts";
import { isPlainObject, type PlainObject } from "../../values/plain-data.ts";
import type { MockHost } from "./host-specification.ts";
import { type CompletedObject, completeObject, listResultTypes } from "./mock-values.ts";

/** Reports an unknown system, and facts that do not exist or have the wrong type. */
export function checkMockHost(host: MockHost): readonly Diagnostic[] {
  const { system, range } = host;
  const problems = sampleSystems.has(system)
    ? buildMockFacts(host, "192.0.2.1").problems
    : [
        `There are no facts for the system ${JSON.stringify(system)}. ${suggestOrListChoices(system, [...sampleSystems.keys()])}`,
      ];
  return problems.map((detail) =>
    errorDiagnostic("invalid-mock-host", "Invalid mock host", detail, { range }),
  );
}

/** Returns the attributes of `host.facts` for a mock host whose system exists. */
export function buildMockFacts({ name, system, facts }: MockHost, address: string): CompletedObject {
  const defaults = parseFacts(describeSampleHost(sampleSystems.get(system)!, name, address));
  return completeObject(
    mergeDeeply(defaults as PlainObject, facts),
    listResultTypes(factsKind.schema),
    "facts",
  );
}

function mergeDeeply(defaults: PlainObject, given: PlainObject): PlainObject {
  const merged = Object.entries(given).map(([name, value]) => {
    const inner = defaults[name];
    return [name, isPlainObject(inner) && isPlainObject(value) ? mergeDeeply(inner, value) : value];
  });
  return { ...defaults, ...Object.fromEntries(merged) };
}
