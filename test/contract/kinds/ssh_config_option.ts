import type { PlainObject } from "../../../src/values/plain-data.ts";
import type { KindContract } from "../kind-contract.ts";

const owned = (setting: string, settings: PlainObject) => ({
  setting,
  lab: true,
  settings: (root: string) => ({ host: "git", name: "User", path: `${root}/config`, ...settings }),
  byHand: (root: string) => `printf 'Host git\\nUser theirs\\n' >${root}/config`,
  theirs: (root: string) => `grep theirs ${root}/config`,
  beside: { on_remove: "keep" },
});

export const contract: KindContract = {
  type: "conn3x_ssh_config_option",
  labTest: "kinds/accounts.test.ts",
  valid: { host: "git", name: "User", value: "git" },
  invalid: [
    [{ host: "a\nb" }, "host"],
    [{ name: "MATCH" }, "name"],
    [{ value: " " }, "value"],
    [{ value: null }, "value"],
    [{ user: "a b" }, "user"],
    [{ path: "~/.ssh/config" }, "path"],
    [{ state: "x" }, "state"],
    [{ on_remove: "x" }, "on_remove"],
    [{ drift: { mode: "x" } }, "drift.mode"],
  ],
  importedAs: "a/Port",
  labLife: [
    {
      settings: () => ({ host: "a", name: "Port", value: "2201" }),
      known: "host",
      edited: () => ({ host: "a", name: "Port", value: "2202" }),
      another: () => ({ host: "b", name: "Port", value: "2202" }),
      drift: { script: () => "sed -i s/2201/2209/ /etc/ssh/ssh_config", paths: ["value"] },
      proof: () => "ssh -G a | grep -x 'port 2201'",
      vanish: () => "sed -i '/Port 220/d' /etc/ssh/ssh_config",
    },
  ],
  owned: [owned("value", { value: "ours" }), owned("state", { state: "absent" })],
};
