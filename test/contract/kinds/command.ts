import type { KindContract } from "../kind-contract.ts";
import { invalidCommands, noIdentity, runsOnce } from "../shared-cases.ts";

export const contract: KindContract = {
  type: "conn3x_command",
  notImported: "a command does not manage an object",
  notRemoved: "a command does not manage an object",
  valid: { run: "true" },
  invalid: [
    ...invalidCommands,
    [{ creates: "relative" }, "creates"],
    [{ changed_when: "(" }, "changed_when"],
  ],
  life: [
    {
      settings: (root) => ({ run: `echo one >'${root}/run'` }),
      known: "run",
      edited: (root) => ({ run: `rm -f '${root}/run'` }),
      proof: (root) => `[ "$(cat '${root}/run')" = one ]`,
      staysWhenRemoved: true,
    },
    {
      title: "that creates a directory",
      settings: (root) => ({ run: `mkdir '${root}/db'`, unless: `[ -d '${root}/db' ]` }),
      known: "run",
      edited: (root) => ({ run: `rm -rf '${root}/db'` }),
      proof: (root) => `[ -d '${root}/db' ]`,
      vanish: (root) => `rmdir '${root}/db'`,
      staysWhenRemoved: true,
    },
  ],
  leftOut: { drift: runsOnce, another: noIdentity },
};
