import type { KindContract } from "../kind-contract.ts";
import { invalidCommands, invalidMaintenance, runsOnce } from "../shared-cases.ts";

export const contract: KindContract = {
  type: "conn3x_command_action",
  valid: { run: "true" },
  invalid: [...invalidCommands, invalidMaintenance],
  life: [
    {
      settings: (root) => ({ run: `echo run >>'${root}/runs'`, triggers: ["a", { "web1/x": "b" }] }),
      known: "run",
      edited: (root) => ({ run: `echo other >>'${root}/runs'`, triggers: ["a", { "web1/x": "b" }] }),
      another: (root) => ({ run: `echo other >>'${root}/runs'`, triggers: ["a", { "web1/x": "c" }] }),
      anotherBy: "triggers",
      editedRunsNothing: true,
      staysWhenRemoved: true,
      isNeverRead: true,
    },
  ],
  leftOut: {
    proof: "an edit does not run the command, so the host is the same before and after it",
    drift: runsOnce,
    vanish: "a handler has no object on the host (C10)",
  },
};
