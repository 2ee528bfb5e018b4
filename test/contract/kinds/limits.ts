import { labTest } from "../file-parts.ts";
import type { KindContract } from "../kind-contract.ts";

const settings = { name: "50-plain", domain: "plain", soft: { nofile: "777" }, hard: { nofile: "999" } };
const file = "/etc/security/limits.d/50-plain.conf";

export const contract: KindContract = {
  type: "conn3x_limits",
  labTest,
  valid: settings,
  invalid: [
    [{ name: "../x" }, "name"],
    [{ domain: "two users" }, "domain"],
    [{ soft: { nofiles: "1" } }, "soft"],
    [{ hard: { memlock: "64M" } }, "hard"],
    [{ soft: { nofile: "1000" } }, "soft"],
    [{ soft: null, hard: null }, "soft"],
    [{ on_remove: "x" }, "on_remove"],
    [{ drift: { mode: "x" } }, "drift.mode"],
  ],
  labLife: [
    {
      settings: () => settings,
      known: "name",
      edited: () => ({ ...settings, soft: { core: "0" } }),
      another: () => ({ name: "60-plain", domain: "@plain", hard: { core: "0" } }),
      drift: { script: () => `sed -i s/777/778/ ${file}`, paths: ["rendered"] },
      // runuser applies the limits through PAM, like a login.
      proof: () => `[ "$(runuser -u plain -- bash -c 'echo $(ulimit -Sn) $(ulimit -Hn)')" = '777 999' ]`,
      vanish: () => `rm ${file}`,
    },
  ],
};
