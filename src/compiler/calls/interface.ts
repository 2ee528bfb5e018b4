/**
 * @module What passes between a circuit and a module in it: two generated variables and a generated output.
 *
 * A module is compiled without knowing its callers, so that one directory serves any number of configurations, and can be
 * published with its compiled files. These names and shapes are all that the two sides share.
 */
import type { Expression } from "../../lang/hcl/tree.ts";
import type { CircuitDeclaration } from "../declare/declaration.ts";
import type { Builder } from "../lower/build.ts";
import { hostsLocalName, inheritedHostsLocalName } from "../names.ts";

/**
 * The variable with hosts and logins: `{ circuit, names, notifies, hosts }`.
 *
 * - `circuit`: which circuit of the module is called; null where the call does not say.
 * - `names`: the hosts that it runs on, in the order of the rollout.
 * - `notifies`: whether the caller needs {@link changesOutput}.
 * - `hosts`: all hosts of the outermost circuit by name, each with `name`, `address`, `port`, `vars`, `groups`, and with two
 *   logins: `ssh`, its own, and `circuit_ssh`, for a `run_on` outside of the circuit. A login has the settings that a caller
 *   sets, without secrets: `login` names their entry of `circuit_logins`.
 */
export const callVariable = "conn3x_call";

/**
 * The variable with the call's `when` by host name; null for a host without one. It is apart from the hosts because it may
 * depend on facts and earlier steps, and logins must be known before these are.
 */
export const whenVariable = "conn3x_when";

/**
 * Stands in {@link whenVariable} for a condition that has no value. Other engines quote it in their error, where it identifies
 * the module. It is part of the compiled HCL, so rewording it makes all compiled files out of date.
 */
export const failedWhenPlaceholder = ({
  circuit,
  name,
}: {
  readonly circuit: string;
  readonly name: string;
}): string =>
  `Failed to evaluate the when condition of module ${circuit}/${name} or an enclosing module for this host. Run conn3x validate for details`;

/** The output that handlers of the caller watch: `{ revisions = list(string), applied = bool }` by host name. */
export const changesOutput = "conn3x_changes";

/** Whether the compiler generates the variable or output of this name. */
export const isGeneratedName = (name: string): boolean =>
  name === callVariable || name === whenVariable || name === changesOutput;

/** The name of a host in generated `for` expressions: no user would choose it. */
export const hostNameVariable = "conn3x_name";

/** The hosts that `run_on` can name: a called circuit may run on fewer. */
export const buildAllHosts = ({ name, isCalled }: CircuitDeclaration, build: Builder): Expression =>
  build.path("local", isCalled ? inheritedHostsLocalName : hostsLocalName(name));

/** A member's own `when` within the caller's. Where that is false, the own one need not have a value. */
export function combineWithCallerCondition(
  memberCondition: Expression | undefined,
  hostName: Expression,
  build: Builder,
): Expression {
  const caller = build.call("tobool", build.index(build.path("var", whenVariable), hostName));
  if (memberCondition === undefined) return caller;
  return build.conditional(build.equal(caller, build.keyword(false)), build.keyword(false), memberCondition);
}
