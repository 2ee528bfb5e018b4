/** @module Converts the connection variables of one host to its login settings. */

import { type Plain, toPlain } from "../../../values/plain-data.ts";
import { Unknown } from "../../../values/value.ts";
import { needsTrust, relaxesHostKeyCheck, secretSettings, unavailableSetting } from "../../login/index.ts";
import { configurationInventoryAdvice } from "../inventory-advice.ts";
import { InventoryError } from "../inventory-error.ts";
import { connectionVariables } from "./connection-variables.ts";
import { buildExecCommand, containerPlugins } from "./container-connections.ts";
import { toMarkedValue } from "./host-value.ts";
import type { InventoryHost } from "./inventory-host.ts";
import { containsSecret, Secret } from "./inventory-value.ts";
import { type EvaluatedValue, UnevaluatedTemplate } from "./variable-evaluator.ts";
import type { VaultOptions } from "./vault.ts";

export interface LoginConversionOptions extends VaultOptions {
  /** Whether the variables are remote data, which must not give access to the controller. */
  readonly isUntrusted?: boolean;
}

type Values = Map<string, EvaluatedValue>;

const sshPlugins = ["ssh", "smart", "paramiko", "paramiko_ssh"];
const supportedPlugins = [...sshPlugins, "local", ...containerPlugins];

/** Matches the variables that describe a host independently of its connection plug-in. */
const describesHost = /^(ansible(_ssh)?_(host|user)|conn3x_zone)$/;
const describesBecome = /^ansible_(become|sudo|su|doas)(_|$)/;

/**
 * Converts the connection variables. A host that Conn3x cannot connect to does not affect circuits with other hosts:
 *
 * - If a variable is unknown or unevaluated, it replaces the address. The host then cannot be used with a default in
 *   place of that setting.
 * - If the connection is unsupported or forbidden, the host gets a transport that fails validation with the reason. It
 *   keeps its address, which the templates of other hosts may need.
 *
 * @param problems receives the errors, as `FILE:LINE: NAME reason`
 */
export function convertLoginSettings(
  host: InventoryHost,
  values: Values,
  { vaultPassword, isPreview, isUntrusted, advice = configurationInventoryAdvice }: LoginConversionOptions,
  problems: Set<string>,
): Values {
  const settings: Values = new Map([["address", host.name]]);
  let unusable: UnevaluatedTemplate | Unknown | undefined;
  const read = (name: string): Plain => {
    const value = withoutSecret(values.get(name) ?? null);
    if (!(value instanceof UnevaluatedTemplate || value instanceof Unknown))
      return toPlain(toMarkedValue(value));
    unusable ??= value;
    return null;
  };
  const plugin = String(read("ansible_connection") ?? "ssh").replace(/^\w+\.\w+\./, "");
  const isContainer = containerPlugins.includes(plugin);
  const applies = (name: string): boolean =>
    isContainer
      ? describesHost.test(name) || describesBecome.test(name)
      : supportedPlugins.includes(plugin) || describesHost.test(name);
  let refusal: string | undefined;
  const refuse = (reason: string): void => {
    refusal = reason;
  };
  // An unclosed quote is thrown, and would fail the whole inventory.
  const attempt = <T>(convert: () => T): T | undefined => {
    try {
      return convert();
    } catch (error) {
      if (!(isUntrusted && error instanceof InventoryError)) throw error;
      return void refuse(`the inventory has invalid connection arguments (${error.message})`);
    }
  };
  const addSetting = (setting: string, plain: Plain, name: string, location: string): void => {
    const isLoginSecret = secretSettings.includes(setting);
    if (isLoginSecret && vaultPassword === undefined && !isPreview)
      problems.add(`${location}: ${name} ${loginSecretProblem(setting)}`);
    const scalar = plain as Exclude<Plain, object>;
    settings.set(setting, isLoginSecret || containsSecret(values.get(name)) ? new Secret(scalar) : scalar);
  };
  const addExecCommand = (): void => {
    const prefix = `ansible_${plugin}_`;
    const names = [...values.keys()].filter((name) => name.startsWith(prefix));
    const variables = new Map(names.map((name) => [name.slice(prefix.length), String(read(name) ?? "")]));
    const user = settings.get("user");
    const { location } = host.variables.get("ansible_connection")!;
    const userName = user === undefined ? undefined : String(withoutSecret(user));
    const command = attempt(() => buildExecCommand(plugin, variables, userName, location)) ?? [];
    const isSecret = containsSecret(user) || names.some((name) => containsSecret(values.get(name)));
    if (typeof command === "string") refuse(`Conn3x does not support the inventory variable ${command}`);
    else settings.set("exec_command", isSecret ? new Secret(command) : command);
  };
  for (const [name, translate] of connectionVariables) {
    const value = values.has(name) && applies(name) ? read(name) : null;
    if (value === null) continue;
    const { location } = host.variables.get(name)!;
    const translated = attempt(() => translate(value, location)) ?? {};
    // Whoever can edit one record of a remote inventory must not be able to stop the circuits of other hosts.
    if (typeof translated === "string" && isUntrusted) refuse(`the inventory variable ${name} ${translated}`);
    else if (typeof translated === "string") problems.add(`${location}: ${name} ${translated}`);
    else
      for (const [setting, plain] of Object.entries(translated)) addSetting(setting, plain, name, location);
  }
  if (plugin === "local") settings.set("transport", "local");
  if (isContainer) addExecCommand();
  const forbidden = isUntrusted ? removeUntrustedSettings(settings) : [];
  if (forbidden.length > 0)
    refuse(
      `the output of the inventory command sets ${forbidden.join(" and ")}, which gives access to the controller. List its variable, such as ansible_connection or ansible_ssh_common_args, in ignore, or set trusted = true in the data source if you trust everyone who can edit the inventory`,
    );
  if (!supportedPlugins.includes(plugin)) {
    const name = containsSecret(values.get("ansible_connection")) ? "" : ` "${plugin}"`;
    refuse(
      `the host's ansible_connection${name} is not one of ${supportedPlugins.join(", ")}. ${advice.omitHost}`,
    );
  }
  if (refusal !== undefined) settings.set("transport", unavailableSetting(refusal));
  if (unusable === undefined) return settings;
  const isVaulted = unusable instanceof UnevaluatedTemplate && unusable.template.origin.isVaulted;
  return settings.set("address", isVaulted ? new Secret(unusable) : unusable);
}

/** Removes the settings that remote data must not control, and returns those that give access to the controller. */
function removeUntrustedSettings(settings: Values): readonly string[] {
  const forbidden = [...settings].filter((entry) => needsTrust(...entry)).map(([name]) => name);
  for (const [name, value] of settings)
    if (forbidden.includes(name) || relaxesHostKeyCheck(name, value)) settings.delete(name);
  return forbidden;
}

const withoutSecret = (value: EvaluatedValue): EvaluatedValue =>
  value instanceof Secret ? withoutSecret(value.value) : value;

/** Only a call with `vault_password` is compiled so that a part of its result can be sensitive. */
const loginSecretProblem = (setting: string): string =>
  `is a secret, which is read only if the vault_password option is set. If nothing is encrypted, set that option to "". Alternatively, set ${setting} in the circuit's ssh block`;
