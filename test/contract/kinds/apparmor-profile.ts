import type { KindContract } from "../kind-contract.ts";
import { labOwnershipCases } from "../lab-ownership-cases.ts";

const settings = { name: "contract", content: "profile contract {\n  /etc/motd r,\n}\n" };
const file = "/etc/apparmor.d/contract";
const loaded = "/sys/kernel/security/apparmor/profiles";

export const contract: KindContract = {
  type: "conn3x_apparmor_profile",
  labTest: "../vm/kernel.test.ts",
  valid: settings,
  invalid: [
    [{ name: "/usr/bin/a" }, "name"],
    [{ mode: "audit" }, "mode"],
    [{ on_remove: "x" }, "on_remove"],
    [{ drift: { mode: "x" } }, "drift.mode"],
  ],
  rewrittenAfterImport:
    "every update reloads the policy, because the kernel does not report the source of a loaded profile",
  labLife: [
    {
      settings: () => settings,
      known: "name",
      edited: () => ({ ...settings, mode: "complain" }),
      another: () => ({ name: "another", content: "profile another {\n}\n" }),
      drift: { script: () => `apparmor_parser --remove ${file}`, paths: ["mode"] },
      proof: () => `[ -f ${file} ] && grep -x 'contract (enforce)' ${loaded}`,
      vanish: () => `rm -f ${file}`,
    },
  ],
  owned: labOwnershipCases(
    { settings: { ...settings, mode: "enforce" } },
    {
      content: [`echo '# theirs' >>${file}`, `grep theirs ${file}`],
      mode: [`apparmor_parser --replace --complain ${file}`, `grep -x 'contract (complain)' ${loaded}`],
    },
  ),
};
