/** @module Translates the keywords that control where and how a task runs. */
import { call, type Expr, index, literal, literalValue, object, template } from "../expression/expr.ts";
import { firstValid } from "../expression/logic.ts";
import { asString } from "../expression/parameter-types.ts";
import { type Frame, findKeyword, type Layer, type Scope } from "../frame.ts";
import { abandon, attempt } from "../migration-error.ts";
import type { NestedBlock } from "../output/unit.ts";
import { getScalar, listItems, type YamlNode } from "../project/yaml-node.ts";
import { convertFlag, convertKeyword } from "../tasks/conditions.ts";
import { evaluateConstant } from "../variables/constant-values.ts";
import { requireValue } from "../variables/convert-value.ts";
import { inventoryVariables } from "../variables/jinja-call.ts";
import { createScope, listUpperLayers } from "../variables/variable-scope.ts";
import { connectionVariables, convertLogin, loginSettings, passwordVariables } from "./login.ts";
import type { TaskContext } from "./task-context.ts";

/** The keywords that a play sets in the `ssh` block of its circuit, so that its tasks need not inherit them. */
export const loginKeywords: ReadonlySet<string> = new Set(loginSettings.flatMap(([, keywords]) => keywords));

/** Returns the `ssh` block for the keywords and variables of a frame, or none if they set nothing. */
export function buildLogin(frame: Frame): readonly NestedBlock[] {
  // The play reports its own variables once, and takes the passwords that apply to all its tasks.
  const isSet = (variable: string, layers: readonly Layer[]) => layers.some((layer) => layer.has(variable));
  const layers = listUpperLayers(frame).filter((layer) => !frame.play.vars.includes(layer));
  const unsupported =
    connectionVariables.find((variable) => isSet(variable, layers)) ??
    [...passwordVariables.keys()].find((variable) => isSet(variable, [...frame.parameters, ...frame.vars]));
  if (unsupported)
    abandon(`The task runs with ${unsupported}. Set the connection in an ssh block or in run_on.`);
  const settings = new Map(convertLogin(frame));
  // Ansible's local connection ignores remote_user.
  const { pattern } = frame.play;
  const isLocalPlay =
    isLocalhost(pattern) && !frame.run.inventory?.hosts.has(pattern) && !findKeyword(frame, "delegate_to");
  if (isLocalPlay || attempt(() => buildDelegation(frame)) === localHost) settings.delete("user");
  return settings.size > 0 ? [{ type: "ssh", settings }] : [];
}

export const isLocalhost = (name: unknown): boolean => name === "localhost" || name === "127.0.0.1";

export const localHost = object({ address: "localhost", transport: "local" });

/** Returns the value of `run_on`. */
export function buildDelegation(frame: Frame): Expr | undefined {
  const connection = literalValue(convertKeyword(frame, "connection") ?? literal("ssh"));
  if (!/^(ansible\.builtin\.)?(ssh|smart|paramiko|local)$/.test(String(connection)))
    abandon("Conn3x connects only through SSH, or to the controller itself.");
  const target = convertKeyword(frame, "delegate_to");
  const name = target && evaluateConstant(frame, target);
  if (String(connection).endsWith("local") || isLocalhost(name)) return localHost;
  if (target === undefined || target.source === "host.name" || name === null) return undefined;
  const isUnlisted = typeof name === "string" && frame.run.inventory?.hosts.has(name) === false;
  if (isUnlisted) return object({ address: name });
  const { run, body, play } = frame;
  const isInPlay =
    name === undefined
      ? play.hostNames.length === run.inventory?.hosts.size
      : play.hostNames.includes(String(name));
  if (!run.inventory || (isInPlay && !body.role)) return asString(target);
  // Only a circuit can pass on the login secrets of a host, and a module cannot name the hosts of other circuits.
  if (run.inventory.hasSecrets) {
    if (body.role && !isInPlay)
      run.decisions.inlined.set(body.role, "It delegates a task to a host of another play.");
    return asString(target);
  }
  const host = index(createScope(frame, false).lookup(inventoryVariables.plain).value, target);
  return name === undefined ? firstValid(host, target) : host;
}

/** Returns the environment variables of a task and its parents. */
export function buildEnvironment(frame: Frame, scope: Scope = createScope(frame, true)): Expr | undefined {
  const parts = frame.keywords.toReversed().flatMap((layer) => listItems(layer.get("environment")));
  const convert = (node: YamlNode) => requireValue(scope, node).value;
  const all = parts
    .map((node) =>
      node.kind === "map"
        ? object(new Map([...node.entries].map(([name, value]) => [name, asString(convert(value))])))
        : convert(node),
    )
    .filter(({ source }) => source !== "{}");
  return all.length > 1 ? call("map", "merge", ...all) : all[0];
}

/** Matches the conditions of `until` that mean that the task has succeeded. */
const success =
  /^(\w+( is | *\| *)(succeeded|success|successful|not failed)|not \w+(\.| is | *\| *)failed|\w+\.failed == [Ff]alse|\w+\.rc *== *0|\w+\.status *== *200)$/;

/** Returns the `retries` block of a step with these settings, or none if the task is not retried. */
export function buildRetries(
  { frame, task: { keywords, parameters }, scope }: TaskContext,
  settings: ReadonlyMap<string, Expr>,
): readonly NestedBlock[] {
  const until = listItems(keywords.get("until")).map((node) => String(getScalar(node)).trim());
  if (until.length === 0 && !keywords.has("retries")) return [];
  if (!until.every((text) => success.test(text)))
    abandon("until tests something other than the success of the task. Use a wait_for step with a command.");
  // Only a step that fails is retried.
  const acceptsFailures =
    keywords.has("failed_when") ||
    settings.has("success_codes") ||
    settings.has("any_exit_code") ||
    (until.some((text) => text.includes(".status")) &&
      String(listItems(parameters.get("status_code")).map(getScalar)).replace("200", "") !== "");
  if (acceptsFailures)
    abandon(
      "The task is retried, but failed_when, ignore_errors or status_code changes which results are failures. Use a wait_for step with a command.",
    );
  const [retries = literal(3), delay = literal(5)] = ["retries", "delay"].map(
    (name) => keywords.get(name) && requireValue(scope, keywords.get(name)!).value,
  );
  const known = evaluateConstant(frame, retries);
  const attempts =
    known === undefined
      ? { source: `(${retries.source}) + 1`, type: "number" as const }
      : literal(Number(known) + 1);
  return [
    {
      type: "retries",
      settings: new Map([
        ["attempts", attempts],
        ["interval", template(delay, "s")],
      ]),
    },
  ];
}

/** Rejects or reports the keywords that have no equivalent in a step. */
export function checkKeywords(context: TaskContext): void {
  const { frame } = context;
  if (literalValue(convertFlag(frame, "check_mode")) !== false)
    abandon("The task runs in check mode. Use a read, such as a stat or query step.");
  if (literalValue(convertFlag(frame, "delegate_facts")) !== false)
    abandon("delegate_facts has no equivalent. Read circuit.NAME.hosts instead.");
  if (findKeyword(frame, "async") && getScalar(findKeyword(frame, "poll")) === 0)
    abandon("The task runs in the background. Start it with systemd-run, or wait for it.");
  const ignored = ["throttle", "become_flags", "become_exe", "ignore_unreachable", "any_errors_fatal"].filter(
    (name) => ![undefined, false].includes(getScalar(findKeyword(frame, name)) as false),
  );
  for (const name of ignored) context.differ("ignored-keyword", `It is ${name}.`);
}
