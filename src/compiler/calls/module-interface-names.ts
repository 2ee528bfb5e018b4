/**
 * @module Defines the interface between a circuit and the modules that it calls: two generated variables and one
 * generated output.
 *
 * A module is compiled independently of its callers, so that one directory can serve many configurations and can be
 * published together with its compiled files. The caller and the module share only the names and value formats in this
 * file.
 */
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import type { CircuitDeclaration } from "../declare/declaration.ts";
import { hostsLocalName, inheritedHostsLocalName } from "../generated-names.ts";
import type { SyntaxNodeBuilder } from "../lower/syntax-builder.ts";

/**
 * The name of the variable that passes hosts and logins to a module. Its value is
 * `{ circuit, names, notifies, hosts }`.
 *
 * - `circuit`: the name of the circuit to run, or null if the call selects no circuit.
 * - `names`: the names of the hosts to run on, in rollout order.
 * - `notifies`: whether the caller needs {@link changesOutput}.
 * - `hosts`: all hosts of the outermost circuit, keyed by name.
 *
 * Each host has `name`, `address`, `port`, `vars`, `groups` and two logins. `ssh` is the host's own login, and
 * `circuit_ssh` is used for a `run_on` target outside the circuit. A login contains the settings that the callers set,
 * except for secrets. Its `login` attribute names the `circuit_logins` entry that holds the secrets.
 */
export const callVariable = "conn3x_call";

/**
 * The name of the variable that passes a module call's `when` result to the module, as a map by host name. It is null
 * if no condition is set.
 *
 * The hosts are passed in a separate variable to avoid a dependency cycle: `when` may use facts and earlier steps,
 * which in turn need the hosts' connection settings.
 */
export const whenVariable = "conn3x_when";

/**
 * Returns the placeholder that {@link whenVariable} holds when a condition fails to evaluate. OpenTofu and Terraform
 * quote the placeholder in their error, which identifies the module. It is part of the compiled HCL, so rewording it
 * makes all compiled files out of date.
 */
export const failedWhenPlaceholder = ({
  circuit,
  name,
}: {
  readonly circuit: string;
  readonly name: string;
}): string =>
  `Failed to evaluate the when condition of module ${circuit}/${name} or an enclosing module for this host. Run conn3x validate for details`;

/**
 * The name of the output that triggers the caller's handlers. It maps host names to `{ revisions = list(string),
 * applied = bool }`.
 */
export const changesOutput = "conn3x_changes";

/** Checks whether a variable or output name is one that the compiler generates. */
export const isGeneratedName = (name: string): boolean =>
  name === callVariable || name === whenVariable || name === changesOutput;

/**
 * The variable for the host name in generated `for` expressions. The prefix avoids collisions with user-defined names.
 */
export const hostNameVariable = "conn3x_name";

/**
 * Builds a reference to the map of all hosts that `run_on` can delegate to. In a module, this includes the caller's
 * hosts that the module itself does not run on.
 */
export const buildAllHosts = ({ name, isCalled }: CircuitDeclaration, build: SyntaxNodeBuilder): Expression =>
  build.path("local", isCalled ? inheritedHostsLocalName : hostsLocalName(name));

/**
 * Combines a `when` condition inside a module with the `when` of the module call. Both must be true. If the call's
 * condition is false, errors in the inner condition are ignored.
 */
export function combineWithCallerCondition(
  memberCondition: Expression | undefined,
  hostName: Expression,
  build: SyntaxNodeBuilder,
): Expression {
  const caller = build.call("tobool", build.index(build.path("var", whenVariable), hostName));
  if (memberCondition === undefined) return caller;
  return build.conditional(build.equal(caller, build.keyword(false)), build.keyword(false), memberCondition);
}
