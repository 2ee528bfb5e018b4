import { invalidOwners, invalidPaths, labTest } from "../file-parts.ts";
import type { KindContract } from "../kind-contract.ts";
import { metadataOwnershipCases } from "../shared-cases.ts";

const ours = (root: string) => ({ path: `${root}/conf`, parts: { a: "1", c: "3" }, mode: "0604" });
const withOthers = (root: string) => ({ ...ours(root), directory: `${root}/d` });

export const contract: KindContract = {
  type: "conn3x_fragments",
  labTest,
  valid: ours("/a"),
  invalid: [
    ...invalidPaths,
    ...invalidOwners,
    ...["directory", "pattern", "mode", "validate"].map((name) => [{ [name]: "[" }, name] as const),
    [{ parts: null }, "parts"],
  ],
  labLife: [
    {
      prepare: (root) => `mkdir '${root}/d'; printf 2 >'${root}/d/b'`,
      settings: withOthers,
      known: "path",
      edited: ours,
      another: (root) => ({ ...ours(root), path: `${root}/other` }),
      drift: { script: (root) => `echo 4 >>'${root}/conf'`, paths: ["assembled"] },
      proof: (root) => `seq 3 | cmp - '${root}/conf'`,
      vanish: (root) => `rm '${root}/conf'`,
    },
  ],
  owned: metadataOwnershipCases(ours, "conf", { header: "top" }, (path) => `grep -qx top '${path}'`),
};
