/** @module Checks that a step's `run_on` expression evaluates to a host name that is defined in `hosts`. */
import {
  delegationHostsLocalName,
  hostsLocalName,
  inheritedHostsLocalName,
} from "../../../compiler/index.ts";
import { type Diagnostic, errorDiagnostic, hasErrors } from "../../../diagnostics/diagnostic.ts";
import { quoted } from "../../../diagnostics/quote-names.ts";
import type { SourceRange } from "../../../diagnostics/source.ts";
import { findClosestName, suggestText } from "../../../diagnostics/suggestions.ts";
import { evaluate } from "../../../lang/eval/evaluate.ts";
import type { Scope } from "../../../lang/eval/scope.ts";
import { isEntries } from "../../../values/compact-entries.ts";
import { containsAnyMark } from "../../../values/marks.ts";
import { isElements } from "../../../values/nested-values.ts";
import type { LoadedResource } from "../load-configuration.ts";
import { circuitNames } from "../resources/instance-identity.ts";

/**
 * Returns errors if a step's `run_on` argument fails to evaluate or names a host that is not defined in `hosts`.
 * Unknown values and objects are not checked.
 */
export function checkRunOnHost(
  { resource, module }: Pick<LoadedResource, "resource" | "module">,
  scope: Scope,
): readonly Diagnostic[] {
  const { origin } = resource;
  if (origin?.runOn === undefined) return [];
  const { value, diagnostics } = evaluate(origin.runOn, scope);
  if (hasErrors(diagnostics)) return diagnostics;
  if (isElements(value.data)) return [unrecognisedListError(origin.runOn)];
  const [, circuit] = circuitNames(origin.circuit);
  const ownHosts =
    module.caller?.call.member === undefined ? hostsLocalName(circuit) : inheritedHostsLocalName;
  const local = origin.mayLeaveCircuit ? delegationHostsLocalName(circuit) : ownHosts;
  const hosts = scope.resolve?.("local", [{ attribute: local }]);
  if (typeof value.data !== "string" || hosts === undefined || !("value" in hosts)) return [];
  const { data } = hosts.value;
  if (!isEntries(data)) return [];
  const isSecret = containsAnyMark(value);
  const host = data.get(value.data);
  if (host !== undefined)
    return host.data === null
      ? [ambiguousHostError(isSecret ? undefined : value.data, data.keys(), origin.runOn)]
      : [];
  const subject = origin.mayLeaveCircuit ? "No circuit has a host" : `Circuit "${circuit}" has no host`;
  const near = isSecret ? undefined : findClosestName(value.data, data.keys());
  const advice = near === undefined ? "" : ` ${suggestText(quoted(near))}`;
  return [
    errorDiagnostic(
      "unknown-host",
      isSecret ? "Unknown host in run_on" : `Unknown host ${quoted(value.data)}`,
      `${subject} with this name.${isSecret ? " The name is sensitive, so it is not shown." : ""}${advice} To run on a host outside the circuit, use an object such as { address = "192.0.2.9" }.`,
      { range: origin.runOn },
    ),
  ];
}

/** Returns the error for a name that several other circuits define. `name` is undefined if it is sensitive. */
function ambiguousHostError(
  name: string | undefined,
  names: Iterable<string>,
  range: SourceRange,
): Diagnostic {
  const choices =
    name === undefined ? ["CIRCUIT/HOST"] : [...names].filter((one) => one.endsWith(`/${name}`));
  return errorDiagnostic(
    "invalid-run-on",
    name === undefined ? "Ambiguous host in run_on" : `Ambiguous host ${quoted(name)}`,
    `Several other circuits define this host with different addresses or login settings. Name the circuit whose login to use: ${choices.map((choice) => quoted(choice)).join(" or ")}.`,
    { range },
  );
}

const unrecognisedListError = (range: SourceRange): Diagnostic =>
  errorDiagnostic(
    "invalid-run-on",
    "Invalid list in run_on",
    "The value is a list, but its type is not evident before it is evaluated. Wrap it in toset(…).",
    { range },
  );
