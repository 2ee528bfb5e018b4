/** @module Determines as which user a task runs, from its keywords, the inventory and the play. */
import type { PlainObject } from "../../values/plain-data.ts";
import { type Expr, literal, literalValue } from "../expression/expr.ts";
import { asBool, asString } from "../expression/parameter-types.ts";
import { type Frame, findKeyword } from "../frame.ts";
import { abandon } from "../migration-error.ts";
import type { NestedBlock } from "../output/unit.ts";
import { convertKeyword } from "../tasks/conditions.ts";
import { valueOrNull } from "../variables/binding.ts";
import { evaluateConstant } from "../variables/constant-values.ts";
import { createScope, listUpperLayers } from "../variables/variable-scope.ts";

/** The settings of the `ssh` block, each with its keywords and the variable that overrides them. */
export const loginSettings = [
  ["user", ["remote_user"], "ansible_user"],
  ["port", ["port"], "ansible_port"],
  ["become", ["become", "sudo"], "ansible_become"],
  ["become_user", ["become_user", "sudo_user"], "ansible_become_user"],
  ["become_method", ["become_method"], "ansible_become_method"],
] as const;

/** Checks whether a variable is set with a higher precedence than the inventory has. */
export const overridesInventory = (frame: Frame, variable: string): boolean =>
  listUpperLayers(frame).some((layer) => layer.has(variable));

/** The variables with passwords, and the setting for each. Only a circuit can have these settings. */
export const passwordVariables: ReadonlyMap<string, string> = new Map([
  ...["ansible_password", "ansible_ssh_pass"].map((name) => [name, "password"] as const),
  ...["ansible_become_password", "ansible_become_pass", "ansible_sudo_pass"].map(
    (name) => [name, "become_password"] as const,
  ),
]);

/** The variables that change the connection in a way that the `ssh` block of a step does not express. */
export const connectionVariables: readonly string[] = [
  "ansible_host",
  "ansible_ssh_host",
  "ansible_connection",
  "ansible_ssh_user",
  "ansible_ssh_port",
];

export const isLoginVariable = (name: string): boolean =>
  connectionVariables.includes(name) || loginSettings.some(([, , variable]) => variable === name);

/** Makes a task manual if it sets a login that the later steps cannot use. Those steps keep the login of the inventory. */
export function checkLoginVariable({ body }: Frame, name: string, value: Expr): void {
  if (connectionVariables.includes(name) || (isLoginVariable(name) && body.unit.dependsOnSteps(value)))
    abandon(`The task changes ${name} during the run. Set it in the inventory, or in an ssh block.`);
}

/** Returns the settings of the `ssh` block for the keywords and variables of a frame. */
export const convertLogin = (frame: Frame): ReadonlyMap<string, Expr> =>
  new Map(
    loginSettings.flatMap(([setting, keywords, variable]) => {
      const value = overridesInventory(frame, variable)
        ? createScope(frame, false).lookup(variable).value
        : keywords.map((one) => convertKeyword(frame, one)).find(Boolean);
      return value === undefined || literalValue(value) === null
        ? []
        : [[setting, setting === "become" ? asBool(value) : value] as const];
    }),
  );

const hostLogins = new WeakMap<object, readonly PlainObject[]>();

/** Returns the distinct login settings of the play's hosts, or of all hosts. Without hosts, there is one empty entry. */
function listHostLogins({ run: { inventory }, play }: Frame, ofAllHosts: boolean): readonly PlainObject[] {
  if (inventory === undefined) return [{}];
  const key = ofAllHosts ? inventory : play;
  return hostLogins.getOrInsertComputed(key, () => {
    const names = ofAllHosts ? [...inventory.hosts.keys()] : play.hostNames;
    const logins = names.map((name) => inventory.hosts.get(name)!.login);
    const distinct = new Map(logins.map((one) => [Object.entries(one).join(), one]));
    return distinct.size > 0 ? [...distinct.values()] : [{}];
  });
}

/** Returns the inventory variables that Ansible prefers to a task's keywords, and that may have other values. */
export function listOverriddenVariables(frame: Frame): readonly string[] {
  // Other plays may share a module, and a delegated task uses the variables of another host.
  const logins = listHostLogins(frame, Boolean(frame.body.role ?? findKeyword(frame, "delegate_to")));
  return loginSettings.flatMap(([setting, , variable]) => {
    const values = logins.flatMap((one) => one[setting] ?? []);
    const own = values.length > 0 && !overridesInventory(frame, variable) && convertLogin(frame).get(setting);
    const known = own && String(evaluateConstant(frame, own));
    return own && values.some((one) => String(one) !== known) ? [variable] : [];
  });
}

const getPlayLogin = ({ run }: Frame): NestedBlock["settings"] =>
  run.plays.at(-1)!.blocks.find(({ type }) => type === "ssh")?.settings ?? new Map();

/** Returns a string that is the same for plays in which {@link findEffectiveUser} has the same results. */
export const describePlayLogin = (frame: Frame): string =>
  JSON.stringify([
    [...getPlayLogin(frame)].map(([name, { source }]) => [name, source]),
    listHostLogins(frame, false).map((one) => Object.entries(one).join()),
  ]);

/** Returns the user that a task's steps run as, or undefined if the project does not determine one for all hosts. */
export function findEffectiveUser(frame: Frame): Expr | undefined {
  frame.body.logins.add(describePlayLogin(frame));
  const own = convertLogin(frame);
  const logins = listHostLogins(frame, false);
  const ofPlay = (setting: string): Expr | undefined => {
    const value = getPlayLogin(frame).get(setting);
    if (value === undefined || literalValue(value) !== undefined || !frame.body.role) return value;
    // A module has no access to the values of the circuit.
    return convertLogin({ ...frame, keywords: [frame.play.play.keywords] }).get(setting) ?? literal(null);
  };
  const isDelegated = findKeyword(frame, "delegate_to") !== undefined;
  if (isDelegated && !own.has("become")) return undefined;
  const evaluate = (flag: Expr | undefined) => (flag ? evaluateConstant(frame, flag) : false);
  const flags = own.has("become")
    ? [evaluate(own.get("become"))]
    : logins.map((one) => one.become ?? evaluate(ofPlay("become")));
  const [isBecome] = flags;
  if (typeof isBecome !== "boolean" || flags.some((one) => one !== isBecome)) return undefined;
  const isLocal =
    isDelegated ||
    logins.some(({ transport }) => transport === "local") ||
    String(literalValue(convertKeyword(frame, "connection"))).endsWith("local");
  if (!isBecome && isLocal) return undefined;
  const setting = isBecome ? "become_user" : "user";
  if (own.has(setting)) return own.get(setting);
  const names = logins.map((one) => one[setting]);
  if (names.every((name) => name === "root")) return literal("root");
  if (names.every((name) => name === undefined)) {
    const user = ofPlay(setting) ?? (isBecome ? literal("root") : undefined);
    return literalValue(user) === null ? undefined : user;
  }
  return isBecome || names.includes(undefined)
    ? undefined
    : asString(valueOrNull(createScope(frame, false).lookup("ansible_user")));
}
