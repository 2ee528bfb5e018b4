import { invalidPaths, labTest } from "../file-parts.ts";
import type { KindContract } from "../kind-contract.ts";

const settings = (root: string) => ({ path: `${root}/conf`, regexp: "^(port) \\d+$", replacement: "\\1 80" });
const write = (root: string) => `printf 'port 1\\nport 2\\n' | tee '${root}/conf' >'${root}/other'`;

export const contract: KindContract = {
  type: "conn3x_replace",
  notRemoved: "the replaced text is not kept",
  labTest,
  notGenerated: ["replacement"],
  valid: settings("/a"),
  invalid: [
    ...invalidPaths,
    ...["regexp", "after", "before", "validate"].map((name) => [{ [name]: "(" }, name] as const),
    [{ replacement: "\\2" }, "replacement"],
  ],
  labLife: [
    {
      prepare: write,
      settings,
      known: "path",
      edited: (root) => ({ ...settings(root), replacement: "\\1 81" }),
      another: (root) => ({ ...settings(root), path: `${root}/other` }),
      drift: { script: write, paths: ["pending"] },
      proof: (root) => `[ "$(grep -cx 'port 80' '${root}/conf')" = 2 ]`,
      staysWhenRemoved: true,
    },
  ],
  leftOut: { vanish: "the step only edits an existing file and cannot restore a deleted one" },
};
