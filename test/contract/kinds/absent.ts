import type { KindContract } from "../kind-contract.ts";

const settings = (root: string) => ({ path: `${root}/old`, recurse: true });
const fill = (root: string) => `mkdir -p '${root}/old/sub' && : >'${root}/old/sub/file'`;

export const contract: KindContract = {
  type: "conn3x_absent",
  notImported: "the step does not manage an object",
  notRemoved: "the step does not manage an object",
  valid: { path: "/srv/old" },
  invalid: [
    [{ path: "relative" }, "path"],
    [{ path: "/srv/releases/" }, "path"],
    [{ path: "/etc", recurse: true }, "recurse"],
    [{ drift: { mode: "x" } }, "drift.mode"],
  ],
  life: [
    {
      prepare: fill,
      settings,
      known: "path",
      edited: (root) => ({ ...settings(root), recurse: false }),
      editedRunsNothing: true,
      another: (root) => ({ path: `${root}/other` }),
      drift: { script: fill, paths: ["exists"] },
      staysWhenRemoved: true,
    },
  ],
  leftOut: {
    proof: "editing or removing the step never restores the path; e2e/system/absent.test.ts checks the host",
    vanish: "the step creates nothing",
  },
};
