import type { KindContract } from "../kind-contract.ts";
import { noIdentity } from "../shared-cases.ts";

export const contract: KindContract = {
  type: "conn3x_custom_facts",
  notImported: "the step only reads facts",
  notRemoved: "the step only reads facts",
  labTest: "kinds/custom.test.ts",
  valid: { read: "echo 1" },
  invalid: [
    ...["read", "cwd", "user"].map((name) => [{ [name]: "" }, name] as const),
    [{ environment: { "A=B": "x" } }, "environment"],
    [{ secret_environment: { "": "x" } }, "secret_environment"],
    [{ timeout: 0 }, "timeout"],
    [{ drift: { mode: "x" } }, "drift.mode"],
  ],
  life: [
    {
      settings: () => ({ read: `echo '{"rack": 7, "tags": ["a", null]}'` }),
      edited: () => ({ read: "echo '[true]'" }),
      staysWhenRemoved: true,
    },
  ],
  labLife: [],
  leftOut: {
    proof: "the step does not change the host",
    drift: "facts have no desired state, so there is no drift to revert",
    vanish: "the stored facts are kept if the script fails",
    another: noIdentity,
  },
};
