/**
 * @module Builds the expressions that sort hosts into rollout order. A `run_once` step must run on the first host in
 * that order, so that it finishes before any host reaches the later steps.
 */

import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import { hostNamesLocal } from "../calls/module-interface-names.ts";
import type { CircuitDeclaration } from "../declare/declaration.ts";
import { hostsLocalName } from "../generated-names.ts";
import { literalString } from "../hosts/literal-expressions.ts";
import type { SyntaxNodeBuilder } from "./syntax-builder.ts";

const buildHostsReference = ({ name }: CircuitDeclaration, build: SyntaxNodeBuilder): Expression =>
  build.path("local", hostsLocalName(name));

/**
 * The name of an internal variable that is indexed by circuit name. It yields a list with the host on which the embedded
 * engine keeps the circuit's `run_once` steps, or an empty list if they run on the first host.
 */
export const keptHostsRoot = "kept hosts";

/** Moves the host that keeps a circuit's `run_once` steps to the front of its names. The compiled files have only `names`. */
export function withKeptHostFirst(circuit: string, names: Expression, build: SyntaxNodeBuilder): Expression {
  const kept = build.index(build.path(keptHostsRoot), build.string(circuit));
  const meaning = build.call("distinct", build.call("concat", kept, names));
  return { ...build.dualForm(meaning, names), prefersMeaning: true };
}

/**
 * Builds the list of host names in rollout order. Hosts that match `rollout.first` come first, and the rest follow
 * alphabetically. A child module uses its caller's order.
 */
export function buildOrderedHostNames(circuit: CircuitDeclaration, build: SyntaxNodeBuilder): Expression {
  const hosts = buildHostsReference(circuit, build);
  // A module can contain several `circuit` blocks. If the caller did not select this one, its host map is empty and so
  // is the slice.
  if (circuit.isCalled)
    return build.call(
      "slice",
      build.path("local", hostNamesLocal),
      build.number(0),
      build.call("length", hosts),
    );
  const byName = build.call("keys", hosts);
  const first = circuit.fleet.rollout?.first;
  if (first === undefined) return withKeptHostFirst(circuit.name, byName, build);
  const matchingNames = build.forTuple({
    keyName: "name",
    valueName: "host",
    collection: hosts,
    value: build.path("name"),
    condition: hasOnlyPlainNames(first)
      ? build.call("contains", buildNameAndGroups(build), build.path("pattern"))
      : buildPatternMatch(build),
  });
  const named = build.forTuple({ valueName: "pattern", collection: first, value: matchingNames });
  // If `rollout.first` is null or invalid, treat it as an empty list. Invalid values are reported later, when the
  // rollout is evaluated.
  const orNone = build.call("try", named, build.tuple([]));
  const names = build.call("distinct", build.call("flatten", build.tuple([orNone, byName])));
  return withKeptHostFirst(circuit.name, names, build);
}

/** Checks whether `rollout.first` is a literal list of host and group names, which need no pattern matching. */
const hasOnlyPlainNames = (first: Expression): boolean =>
  first.kind === "tuple" &&
  first.items.every((item) => /^(?!all$)[A-Za-z][\w.-]*$/.test(literalString(item) ?? ""));

function buildNameAndGroups(build: SyntaxNodeBuilder): Expression {
  const groups = build.call("try", build.path("host", "groups"), build.tuple([]));
  return build.call("flatten", build.tuple([build.path("name"), groups]));
}

/**
 * The substitutions that convert a `rollout.first` glob to a regular expression. They must be applied in this order.
 */
const globToRegex = [
  [".", "\\."],
  ["*", ".*"],
  ["?", "."],
  ["[!", "[^"],
] as const;

/**
 * Builds a condition that tests whether a `rollout.first` pattern matches a host's name or one of its groups. The
 * result must agree with the engine's own host matching.
 */
function buildPatternMatch(build: SyntaxNodeBuilder): Expression {
  const pattern = build.path("pattern");
  const regex = globToRegex.reduce(
    (text, [from, to]) => build.call("replace", text, build.string(from), build.string(to)),
    pattern,
  );
  const matches = build.forTuple({
    valueName: "one",
    collection: buildNameAndGroups(build),
    value: build.call("can", build.call("regex", build.template("^", regex, "$"), build.path("one"))),
  });
  return build.conditional(
    build.equal(pattern, build.string("all")),
    build.keyword(true),
    build.call("anytrue", matches),
  );
}

/**
 * Builds a list that contains only the name of the first host in rollout order, such as `["web1"]`. The list is empty
 * if there are no hosts.
 *
 * @param names an expression for all host names in rollout order
 */
export function buildFirstHostName(
  circuit: CircuitDeclaration,
  build: SyntaxNodeBuilder,
  names = buildOrderedHostNames(circuit, build),
): Expression {
  const count = build.call("min", build.number(1), build.call("length", buildHostsReference(circuit, build)));
  return build.call("slice", names, build.number(0), count);
}

/**
 * Builds a map that contains only the first host in rollout order, such as `{ web1 = … }`. The map is empty if there
 * are no hosts.
 */
export const buildFirstHost = (circuit: CircuitDeclaration, build: SyntaxNodeBuilder): Expression =>
  build.forObject({
    valueName: "name",
    collection: buildFirstHostName(circuit, build),
    key: build.path("name"),
    value: build.index(buildHostsReference(circuit, build), build.path("name")),
  });
