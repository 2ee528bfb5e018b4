import type { KindContract } from "../kind-contract.ts";

const retention = (root: string) => ({ path: `${root}/app`, version: "3", keep: 2 });
const records = (root: string) => `${root}/app/releases/.conn3x`;

export const contract: KindContract = {
  type: "conn3x_release_retention",
  notImported: "the step does not manage an object",
  notRemoved: "the history must outlive the step",
  valid: { path: "/srv/a", version: "1" },
  invalid: [
    [{ path: "a" }, "path"],
    [{ version: ".." }, "version"],
    [{ keep: 1 }, "keep"],
    [{ drift: { mode: "x" } }, "drift.mode"],
  ],
  life: [
    {
      settings: retention,
      known: "path",
      edited: (root) => ({ ...retention(root), version: "4" }),
      another: (root) => ({ ...retention(root), path: `${root}/other` }),
      drift: {
        script: (root) =>
          `cd '${records(root)}' && printf '1\\n2\\n3\\n' >healthy && for v in 1 2; do mkdir -p ../$v && echo id >$v.release; done`,
        paths: ["expired[0]"],
      },
      proof: (root) => `[ "$(tail -n 1 '${records(root)}/healthy')" = 3 ]`,
      vanish: (root) => `rm '${records(root)}/healthy'`,
      staysWhenRemoved: true,
    },
  ],
};
