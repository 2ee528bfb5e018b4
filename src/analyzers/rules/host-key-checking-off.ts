/** @module The `host-key-checking-off` rule reports settings and scripts that disable SSH host key checking. */
import { asArray, asObject } from "../../values/json/json-tree.ts";
import {
  getKindName,
  getLogin,
  getStringSetting,
  getUncommentedText,
  isPresentResource,
} from "./instance-helpers.ts";
import type { BuiltInRule } from "./rule.ts";

const checkingDisabledPattern = /StrictHostKeyChecking[\s="']+(?:no|off|false)\b/i;

export const hostKeyCheckingOff: BuiltInRule = {
  id: "host-key-checking-off",
  description: "Host key checking is disabled",
  severity: "error",
  help:
    "Without host key checking, an attacker who impersonates the host receives the passwords and files that were meant for the real host. " +
    "Use `accept-new`, or set `host_key`. The rule checks the login settings in the configuration, including bastions. " +
    "It also searches the scripts and file contents of steps for `StrictHostKeyChecking no`. It does not read the controller's `ssh_config`.",
  example: {
    wrong: 'ssh {\n  host_key_checking = "off"\n}\n',
    right: 'ssh {\n  host_key_checking = "accept-new"\n}\n',
  },
  *analyze({ resource_changes, conn3x }) {
    for (const resource of resource_changes.filter((one) => one.conn3x.active && getKindName(one) !== "")) {
      const { address } = resource;
      const login = getLogin(resource);
      const checking =
        login.host_key_checking === null ? conn3x.ssh.host_key_checking : login.host_key_checking;
      const advice = 'Set host_key_checking = "accept-new", or set host_key to the expected key.';
      if (checking === "off" && !login.host_key)
        yield {
          address,
          path: ["ssh", "host_key_checking"],
          message: `Conn3x would accept any host key from this host. ${advice}`,
        };
      if (
        asArray(login.bastion)
          .map(asObject)
          .some((hop) => hop.host_key_checking === "off" && !hop.host_key)
      )
        yield {
          address,
          path: ["ssh", "bastion"],
          message: `Conn3x would accept any host key from a bastion. ${advice}`,
        };
    }
  },
  *analyzeResource(resource) {
    if (!isPresentResource(resource)) return;
    const message =
      "The SSH client on the host would accept any host key. Use accept-new, or add a known_host step.";
    if (
      isPresentResource(resource, "ssh_config_option") &&
      checkingDisabledPattern.test(
        `${getStringSetting(resource, "name")} ${getStringSetting(resource, "value")}`,
      )
    )
      yield { path: ["value"], message };
    for (const name of ["run", "argv", "script", "command", "content", "line"])
      if (checkingDisabledPattern.test(getUncommentedText(resource, name))) yield { path: [name], message };
  },
};
