/**
 * @module Defines the internal variables and outputs through which a `circuit` block communicates
 * with the modules that it calls.
 *
 * A module is compiled independently of its callers, so that it can be reused in many configurations and published with
 * its compiled files. The caller and the module share only the names and value formats in this file.
 */
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import type { CircuitDeclaration } from "../declare/declaration.ts";
import { hostsLocalName, inheritedHostsLocalName } from "../generated-names.ts";
import type { SyntaxNodeBuilder } from "../lower/syntax-builder.ts";

/**
 * The name of the generated variable that passes hosts and their SSH settings to a module. Its value is an object with
 * these attributes:
 *
 * - `circuit`: the name of the module's `circuit` block to run, or null if the caller does not specify it.
 * - `path`: the circuit and the module calls that lead to the module, such as `web/kernel/`.
 * - `names`: the names of the hosts to run on, in rollout order.
 * - `notifies`: whether the caller needs {@link changesOutput} to trigger handlers or maintenance actions.
 * - `restored_by`: the names of the restoring handlers that the call notifies, or null.
 * - `migration_scope`: the setting of that name for the module's commands. It is missing if they have the default.
 * - `hosts`: all hosts of the outermost `circuit` block, keyed by name.
 *
 * Each host has `name`, `address`, `port`, `vars`, `groups` and two sets of SSH settings. `ssh` is used to connect to
 * the host itself, and `circuit_ssh` to connect to a `run_on` target that is not in `hosts`. Both have the form of
 * a resource's `ssh`, but only `ssh` has an address. They omit unused settings and all secrets.
 * Instead, their `login` attribute names the entry in the provider's `circuit_logins` map that holds the secrets.
 */
export const callVariable = "conn3x_call";

/**
 * The name of the generated variable that passes a module call's `when` result to the module. It maps each host name to
 * the result, or to null if the call does not set `when`. It omits a host that `-target` excludes, if the per-host
 * arguments need facts or steps that do not exist for that host.
 *
 * The hosts are passed in a separate variable to avoid a dependency cycle: `when` may use facts and earlier steps,
 * which in turn need the hosts' connection settings.
 */
export const whenVariable = "conn3x_when";

/**
 * The name of the generated variable that passes the `drift` block of a module call to the module. It maps host names to a
 * collection with the default mode of the module's steps, which is empty for the mode `enabled`.
 */
export const driftVariable = "conn3x_drift";

/**
 * Returns the text that replaces a module's `when` result if the condition fails to evaluate. OpenTofu and Terraform
 * quote it in their error message, so the user can see which module failed. Changing this text makes all compiled files
 * out of date.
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
 * The name of the generated module output that reports changes, so that the caller can trigger its handlers. It maps
 * host names to `{ revisions = list(string), applied = bool, handlers = list(string) }`.
 */
export const changesOutput = "conn3x_changes";

/**
 * The name of the generated variable that passes the changes of earlier steps to the handlers that a module exposes. It
 * maps `CIRCUIT__HANDLER` to a value in the form of {@link changesOutput}, and lists only the notified handlers.
 */
export const notifyVariable = "conn3x_notify";

/**
 * The name of the generated output that describes the handlers that a module exposes. It maps `CIRCUIT__HANDLER` and a
 * host name to the handler's settings (`instance`) and the `when` result of the module call.
 */
export const handlersOutput = "conn3x_handlers";

/** The name of the generated local value that lists the hosts that a module runs on, in rollout order. */
export const hostNamesLocal = "conn3x_host_names";

/** The name of the generated local value that lists the settings that a module's `hosts` and `ssh` variables accept. */
export const sshSettingsLocal = "conn3x_ssh_setting_names";

/** Checks whether a variable, output or local value of a module is one that only compiled code uses. */
export const isInternalName = (name: string): boolean =>
  [
    callVariable,
    whenVariable,
    driftVariable,
    changesOutput,
    notifyVariable,
    handlersOutput,
    hostNamesLocal,
    sshSettingsLocal,
  ].includes(name);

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
  // A call outside a circuit has no condition.
  const entry = build.index(build.path("var", whenVariable), hostName);
  const caller = build.call("tobool", build.call("try", entry, build.nullValue()));
  if (memberCondition === undefined) return caller;
  return build.conditional(build.equal(caller, build.keyword(false)), build.keyword(false), memberCondition);
}
