/**
 * @module The order of a circuit's hosts, as expressions. What runs once does so on the host that a rollout takes first: on any
 * other, the canary would go through the later steps without it.
 */
import type { Expression } from "../../lang/hcl/tree.ts";
import { callVariable } from "../calls/interface.ts";
import type { CircuitDeclaration } from "../declare/declaration.ts";
import { hostsLocalName } from "../names.ts";
import type { Builder } from "./build.ts";

const buildHostsReference = ({ name }: CircuitDeclaration, build: Builder): Expression =>
  build.path("local", hostsLocalName(name));

/** The names of the hosts: those of `rollout.first`, then the others by name. A called circuit keeps its caller's order. */
export function buildOrderedHostNames(circuit: CircuitDeclaration, build: Builder): Expression {
  const hosts = buildHostsReference(circuit, build);
  // A circuit that the call does not choose has no hosts.
  if (circuit.isCalled)
    return build.call(
      "slice",
      build.path("var", callVariable, "names"),
      build.number(0),
      build.call("length", hosts),
    );
  const byName = build.call("keys", hosts);
  const first = circuit.fleet.rollout?.first;
  if (first === undefined) return byName;
  const matchingNames = build.forTuple({
    keyName: "name",
    valueName: "host",
    collection: hosts,
    value: build.path("name"),
    condition: buildPatternMatch(build),
  });
  const named = build.forTuple({ valueName: "pattern", collection: first, value: matchingNames });
  // Null names nothing, and what else is wrong with it is reported with the rollout.
  const orNone = build.call("try", named, build.tuple([]));
  return build.call("distinct", build.call("flatten", build.tuple([orNone, byName])));
}

/** From a pattern to a regular expression, in this order. Patterns of `first` have no other special characters. */
const globToRegex = [
  [".", "\\."],
  ["*", ".*"],
  ["?", "."],
  ["[!", "[^"],
] as const;

/** Whether `pattern` fits `name` or a group of `host`, as `isOfHost` of the engine says. */
function buildPatternMatch(build: Builder): Expression {
  const pattern = build.path("pattern");
  const regex = globToRegex.reduce(
    (text, [from, to]) => build.call("replace", text, build.string(from), build.string(to)),
    pattern,
  );
  const groups = build.call("try", build.path("host", "groups"), build.tuple([]));
  const matches = build.forTuple({
    valueName: "one",
    collection: build.call("flatten", build.tuple([build.path("name"), groups])),
    value: build.call("can", build.call("regex", build.template("^", regex, "$"), build.path("one"))),
  });
  return build.conditional(
    build.equal(pattern, build.string("all")),
    build.keyword(true),
    build.call("anytrue", matches),
  );
}

/** `["web1"]`: the name of the first host; empty without hosts. */
export function buildFirstHostName(circuit: CircuitDeclaration, build: Builder): Expression {
  const count = build.call("min", build.number(1), build.call("length", buildHostsReference(circuit, build)));
  return build.call("slice", buildOrderedHostNames(circuit, build), build.number(0), count);
}

/** `{ web1 = … }` with only the first host; empty without hosts. */
export const buildFirstHost = (circuit: CircuitDeclaration, build: Builder): Expression =>
  build.forObject({
    valueName: "name",
    collection: buildFirstHostName(circuit, build),
    key: build.path("name"),
    value: build.index(buildHostsReference(circuit, build), build.path("name")),
  });
