/**
 * @module Converts Ansible's connection variables, such as `ansible_user`, to Conn3x's SSH settings. The mapping is
 * based on the documentation of Ansible's `ssh` and `sudo` plug-ins.
 */
import type { Plain, PlainObject } from "../../../values/plain-data.ts";
import { secretSettings } from "../../login/index.ts";
import { splitShellWords } from "./split-shell-words.ts";

/**
 * Converts the value of an Ansible connection variable to SSH settings, or returns an error such as `must be a string`.
 */
type ConnectionVariableConverter = (value: Plain, location: string) => PlainObject | string;

const stringSetting =
  (setting: string): ConnectionVariableConverter =>
  (value) =>
    typeof value === "object" ? "must be a string" : { [setting]: String(value) };

const integerSetting =
  (setting: string): ConnectionVariableConverter =>
  (value) =>
    /^\d+$/.test(String(value)) ? { [setting]: Number(value) } : "must be a whole number";

const booleanSetting =
  (setting: string, on: Plain = true, off: Plain = false): ConnectionVariableConverter =>
  (value) => {
    if (/^(y|yes|on|1|t|true)$/i.test(String(value))) return { [setting]: on };
    return /^(n|no|off|0|f|false)$/i.test(String(value)) ? { [setting]: off } : "must be true or false";
  };

const becomeMethod: ConnectionVariableConverter = (value) => {
  const name = String(value).replace(/^(ansible\.builtin|community\.general)\./, "");
  return ["sudo", "su", "doas"].includes(name) ? { become_method: name } : "must be one of sudo, su, doas";
};

const ignoreOption: ConnectionVariableConverter = () => ({});
const hostKeyChecking = booleanSetting("host_key_checking", "strict", "off");

/** The supported SSH options, keyed by ssh(1) flag or lower-case ssh_config(5) keyword. */
const sshOptions = indexByName([
  ["-J proxyjump", stringSetting("proxy_jump")],
  ["proxycommand", stringSetting("proxy_command")],
  ["-F", stringSetting("ssh_config_file")],
  ["-i identityfile", stringSetting("private_key_file")],
  ["-l user", stringSetting("user")],
  ["-p port", integerSetting("port")],
  ["certificatefile", stringSetting("certificate_file")],
  ["userknownhostsfile", stringSetting("known_hosts_file")],
  ["identitiesonly", booleanSetting("identities_only")],
  ["connecttimeout", integerSetting("connect_timeout")],
  ["serveraliveinterval", integerSetting("keepalive")],
  [
    "stricthostkeychecking",
    (value, at) => (value === "accept-new" ? { host_key_checking: value } : hostKeyChecking(value, at)),
  ],
  ["controlmaster controlpersist controlpath compression loglevel", ignoreOption],
]);

const sshArguments: ConnectionVariableConverter = (value, location) => {
  const words = splitShellWords(String(value), location).filter((word) => !/^-[Cq]$/.test(word));
  let settings: PlainObject = {};
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    const argument = word.slice(2) || (words.shift() ?? "");
    const option = word.startsWith("-o") ? /^(\w+)[\s=]+(.*)$/s.exec(argument) : null;
    const name = option?.[1]?.toLowerCase() ?? word.slice(0, 2);
    const translated = sshOptions.get(name)?.(option?.[2] ?? argument, location);
    if (typeof translated !== "object")
      return `contains the unsupported option ${option?.[1] ?? name}. Move that option to an ssh_config file`;
    // As in ssh, the first value of an option takes precedence.
    settings = { ...translated, ...settings };
  }
  return settings;
};

/**
 * The converter for each connection variable. If several variables map to one setting, the later one wins, as in
 * Ansible.
 */
export const connectionVariables = indexByName([
  ["ansible_ssh_extra_args ansible_ssh_common_args ansible_ssh_args", sshArguments],
  ["ansible_host ansible_ssh_host", stringSetting("address")],
  ["ansible_port ansible_ssh_port", integerSetting("port")],
  ["ansible_user ansible_ssh_user", stringSetting("user")],
  ["ansible_private_key_file ansible_ssh_private_key_file", stringSetting("private_key_file")],
  ["ansible_host_key_checking ansible_ssh_host_key_checking", hostKeyChecking],
  ["ansible_timeout ansible_ssh_timeout", integerSetting("connect_timeout")],
  ["ansible_ssh_retries", integerSetting("retries")],
  // The plug-in decides which other variables apply, so `convertLoginSettings` reads it first.
  ["ansible_connection", ignoreOption],
  ["conn3x_zone", stringSetting("zone")],
  ["ansible_become", booleanSetting("become")],
  ["ansible_become_user ansible_sudo_user", stringSetting("become_user")],
  ["ansible_become_method", becomeMethod],
  ["ansible_password ansible_ssh_pass ansible_ssh_password", stringSetting("password")],
  [
    "ansible_become_password ansible_become_pass ansible_sudo_pass ansible_su_pass ansible_doas_pass",
    stringSetting("become_password"),
  ],
  ["ansible_private_key ansible_ssh_private_key", stringSetting("private_key")],
  ["ansible_private_key_passphrase ansible_ssh_private_key_passphrase", stringSetting("passphrase")],
]);

/** The variables that become secret settings, such as `ansible_password`. */
export const secretVariables: readonly string[] = [...connectionVariables]
  .filter(([, convert]) => Object.keys(convert("", "")).some((setting) => secretSettings.includes(setting)))
  .map(([name]) => name);

/** Builds a lookup table from `[names, converter]` pairs, where `names` is a space-separated list of aliases. */
function indexByName(
  rows: readonly (readonly [string, ConnectionVariableConverter])[],
): ReadonlyMap<string, ConnectionVariableConverter> {
  return new Map(
    rows.flatMap(([names, translate]) => names.split(" ").map((name) => [name, translate] as const)),
  );
}
