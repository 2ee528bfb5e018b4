import type { KindContract } from "../kind-contract.ts";
import { labOwnershipCases } from "../lab-ownership-cases.ts";

const settings = { name: "contract", schedule: "30 2 1 1 *", command: "true" };
const file = "/etc/cron.d/contract";
const replaced = (ours: string, theirs: string) =>
  [`sed -i 's/${ours}/${theirs}/' ${file}`, `grep '${theirs}' ${file}`] as const;

export const contract: KindContract = {
  type: "conn3x_cron",
  labTest: "system/jobs.test.ts",
  valid: settings,
  invalid: [
    [{ name: "my.job" }, "name"],
    [{ schedule: "* * * *" }, "schedule"],
    [{ command: "a\nb" }, "command"],
    [{ command: "x".repeat(1000) }, "command"],
    [{ user: "a b" }, "user"],
    [{ crontab: "-r" }, "crontab"],
    [{ environment: { "A B": "c" } }, "environment"],
    [{ environment: { A: "b" }, crontab: "root" }, "environment"],
    [{ marker: "Ansible: job" }, "marker"],
    [{ environment: { A: "b" }, marker: "# job" }, "environment"],
    [{ on_remove: "x" }, "on_remove"],
    [{ drift: { mode: "x" } }, "drift.mode"],
  ],
  labLife: [
    {
      settings: () => settings,
      known: "name",
      edited: () => ({ ...settings, schedule: "@yearly" }),
      another: () => ({ ...settings, name: "another" }),
      drift: { script: () => `sed -i s/true/false/ ${file}`, paths: ["command"] },
      proof: () => `grep -xF '30 2 1 1 * root true' ${file}`,
      vanish: () => `rm -f ${file}`,
    },
  ],
  owned: labOwnershipCases(
    { settings: { ...settings, user: "root", environment: { A: "ours" }, enabled: true } },
    {
      schedule: replaced("^30", "45"),
      command: replaced("true", "false"),
      user: replaced("root", "plain"),
      environment: replaced("ours", "theirs"),
      enabled: replaced("^30", "#30"),
    },
  ),
};
