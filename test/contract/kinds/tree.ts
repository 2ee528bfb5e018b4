import { join } from "node:path";
import { invalidOwners, invalidPaths, labTest } from "../file-parts.ts";
import type { KindContract } from "../kind-contract.ts";

const settings = (root: string) => ({
  path: `${root}/site`,
  source: join(import.meta.dirname, "../site"),
  file_mode: "0640",
});

export const contract: KindContract = {
  type: "conn3x_tree",
  labTest,
  notGenerated: ["source"],
  valid: settings("/a"),
  invalid: [
    ...invalidPaths,
    ...invalidOwners,
    ...["source", "file_mode", "directory_mode"].map((name) => [{ [name]: "" }, name] as const),
    [{ exclude: ["["] }, "exclude"],
  ],
  labLife: [
    {
      settings,
      known: "path",
      edited: (root) => ({ ...settings(root), file_mode: "0600" }),
      another: (root) => ({ ...settings(root), path: `${root}/other` }),
      drift: {
        script: (root) => `echo bold >'${root}/site/css/style.txt'`,
        paths: ['files["css/style.txt"]'],
      },
      proof: (root) =>
        `cd '${root}/site' && grep -qx plain css/style.txt && [ "$(stat -c %a index.txt)" = 640 ]`,
      vanish: (root) => `rm -r '${root}/site'`,
    },
  ],
};
