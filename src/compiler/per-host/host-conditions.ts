/** @module Converts the validation rules, preconditions and assertions of a module so that they apply to each host. */
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import { hostNameVariable, whenVariable } from "../calls/module-interface-names.ts";
import { hostsLocalName } from "../generated-names.ts";
import { buildAt } from "../lower/syntax-builder.ts";
import type { CustomCondition } from "../model.ts";
import { buildCanEvaluate, loopOverHosts } from "./host-map.ts";
import { type ModuleHostValues, selectHostValues, usesHostValues } from "./host-values.ts";

/** The circuit that a call selects in a module, together with the module's per-host values. */
export interface CalledCircuit {
  readonly name: string;
  readonly hostValues: ModuleHostValues;
}

/** Rewrites an expression outside the circuit so that it reads the values of the host named by `conn3x_name`. */
export const selectForLoop = (expression: Expression, { hostValues }: CalledCircuit): Expression =>
  selectHostValues(expression, hostValues, (at) => buildAt(at).path(hostNameVariable));

/** Checks whether a condition or its message refers to a per-host value. */
export const isHostCondition = ({ condition, message }: CustomCondition, values: ModuleHostValues): boolean =>
  usesHostValues(condition, values) || usesHostValues(message, values);

/**
 * Returns a condition for the single host named by `conn3x_name`. It passes on hosts where the module is disabled,
 * because their arguments are often placeholders.
 */
export function toHostCondition(written: CustomCondition, circuit: CalledCircuit): CustomCondition {
  const build = buildAt(written.condition);
  const when = build.index(build.path("var", whenVariable), build.path(hostNameVariable));
  return {
    ...written,
    condition: build.conditional(
      build.equal(when, build.keyword(false)),
      build.keyword(true),
      build.parentheses(selectForLoop(written.condition, circuit)),
    ),
    message: selectForLoop(written.message, circuit),
  };
}

/** Returns a condition that must hold on all hosts. Its message lists the hosts on which it fails. */
export function toAllHostsCondition(written: CustomCondition, circuit: CalledCircuit): CustomCondition {
  const { condition, message } = toHostCondition(written, circuit);
  const build = buildAt(written.message);
  const hosts = build.path("local", hostsLocalName(circuit.name));
  const loop = loopOverHosts(hosts, condition, circuit);
  // The result of `can` is neither sensitive nor ephemeral, so the engines also print the message for a secret.
  const failsOnHost = build.not(
    build.call(
      "can",
      build.index(
        build.tuple([build.keyword(true)]),
        build.conditional(build.parentheses(condition), build.number(0), build.number(1)),
      ),
    ),
  );
  const failing = build.forObject({
    ...loop,
    key: message,
    value: build.path(hostNameVariable),
    condition: build.conditional(
      loop.condition ?? buildCanEvaluate([condition], build),
      failsOnHost,
      build.keyword(false),
    ),
  });
  const lines = build.forTuple({
    keyName: "message",
    valueName: "names",
    collection: failing.kind === "for" ? { ...failing, grouped: true } : failing,
    value: build.template(
      build.path("message"),
      " This error occurs on ",
      build.call("join", build.string(", "), build.path("names")),
      ".",
    ),
  });
  return {
    ...written,
    condition: build.call("alltrue", buildAt(written.condition).forTuple(loop)),
    message: build.call("join", build.string("\n"), lines),
  };
}
