/**
 * @module The rule `host-key-checking-off`.
 */
import { asArray, asObject } from "../../values/json/json-tree.ts";
import { contentOf, isWanted, kindOf, loginOf, settingOf } from "./instance.ts";
import type { ShippedRule } from "./rule.ts";

const turnedOff = /StrictHostKeyChecking[\s="']+(?:no|off|false)\b/i;

export const hostKeyCheckingOff: ShippedRule = {
  id: "host-key-checking-off",
  description: "Host keys are not checked",
  severity: "error",
  help:
    "Without the check, whoever answers at the address gets the passwords and files that were meant for the host. " +
    "Use `accept-new`, or name the `host_key`. The rule looks at the logins of the configuration with their jump hosts, " +
    "and for `StrictHostKeyChecking no` in what steps write and run. It does not read the `ssh_config` of this machine.",
  example: {
    wrong: 'ssh {\n  host_key_checking = "off"\n}\n',
    right: 'ssh {\n  host_key_checking = "accept-new"\n}\n',
  },
  *analyze({ resource_changes, conn3x }) {
    for (const resource of resource_changes.filter((one) => one.conn3x.active && kindOf(one) !== "")) {
      const { address } = resource;
      const login = loginOf(resource);
      const checking =
        login.host_key_checking === null ? conn3x.ssh.host_key_checking : login.host_key_checking;
      const advice = 'Set host_key_checking = "accept-new", or name its host_key.';
      if (checking === "off" && !login.host_key)
        yield {
          address,
          path: ["ssh", "host_key_checking"],
          message: `Any key is accepted for the host. ${advice}`,
        };
      if (
        asArray(login.bastion)
          .map(asObject)
          .some((hop) => hop.host_key_checking === "off" && !hop.host_key)
      )
        yield {
          address,
          path: ["ssh", "bastion"],
          message: `Any key is accepted for a jump host. ${advice}`,
        };
    }
  },
  *analyzeResource(resource) {
    if (!isWanted(resource)) return;
    const message = "The host's own ssh would accept any key. Use accept-new, or a known_host step.";
    if (
      isWanted(resource, "ssh_config_option") &&
      turnedOff.test(`${settingOf(resource, "name")} ${settingOf(resource, "value")}`)
    )
      yield { path: ["value"], message };
    for (const name of ["run", "script", "command", "content", "line"])
      if (turnedOff.test(contentOf(resource, name))) yield { path: [name], message };
  },
};
