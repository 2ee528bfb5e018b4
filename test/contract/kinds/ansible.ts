import { join } from "node:path";
import type { KindContract } from "../kind-contract.ts";
import { noIdentity } from "../shared-cases.ts";

const role = join(import.meta.dirname, "../../fixtures/ansible-roles/marker");

export const contract: KindContract = {
  type: "conn3x_ansible",
  notImported: "a role does not manage an object",
  notRemoved: "a role does not manage an object",
  labTest: "kinds/ansible.test.ts",
  valid: { role: "nginx" },
  invalid: [
    [{ role: "" }, "role"],
    [{ role: null }, "playbook"],
    [{ playbook: "site.yml" }, "role"],
    [{ role: null, playbook: "site.yml", host_vars: {} }, "host_vars"],
    [{ directory: "" }, "directory"],
    [{ gather_facts_from: "" }, "gather_facts_from"],
    [{ inventory: "" }, "inventory"],
    [{ vars: { "no-name": 1 } }, "vars"],
    [{ secret_vars: { "no-name": "value" } }, "secret_vars"],
    [{ host_name: "web1:2222" }, "host_name"],
    [{ drift: { mode: "x" } }, "drift.mode"],
  ],
  labLife: [
    {
      settings: (root) => ({ role, vars: { path: `${root}/marker`, text: "one" } }),
      known: "role",
      edited: (root) => ({ role, vars: { path: `${root}/marker`, text: "two" } }),
      proof: (root) => `[ "$(cat '${root}/marker')" = one ]`,
      staysWhenRemoved: true,
    },
  ],
  leftOut: {
    drift: "only check mode finds drift, which kinds/ansible.test.ts covers",
    vanish: "a role does not manage an object",
    another: noIdentity,
  },
};
