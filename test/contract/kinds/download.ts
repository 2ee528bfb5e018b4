import { invalidTransfers } from "../invalid-transfers.ts";
import type { KindContract } from "../kind-contract.ts";
import { metadataOwnershipCases } from "../shared-cases.ts";

const file = (root: string) => ({ path: `${root}/file`, url: "http://127.0.0.1:8080/one", mode: "0640" });
const two = { url: "http://127.0.0.1:8080/two" };

export const contract: KindContract = {
  type: "conn3x_download",
  labTest: "software/download.test.ts",
  notGenerated: ["url"],
  valid: { path: "/a", url: "https://example.com/a" },
  invalid: [
    [{ path: "a" }, "path"],
    [{ mode: "x" }, "mode"],
    [{ owner: "" }, "owner"],
    [{ group: "" }, "group"],
    [{ validate: "true" }, "validate"],
    ...invalidTransfers,
    [{ on_remove: "x" }, "on_remove"],
    [{ drift: { mode: "x" } }, "drift.mode"],
  ],
  rewrittenAfterImport: "without a checksum, there is no evidence that the file came from the URL",
  labLife: [
    {
      settings: file,
      known: "path",
      edited: (root) => ({ ...file(root), ...two }),
      another: (root) => ({ ...file(root), path: `${root}/other` }),
      drift: { script: (root) => `echo by hand >>${root}/file`, paths: ["sha256"] },
      proof: (root) => `[ "$(cat ${root}/file)" = one ]`,
      vanish: (root) => `rm ${root}/file`,
    },
  ],
  owned: metadataOwnershipCases(file, "file", two, (path) => `grep -q two ${path}`).map((row) => ({
    ...row,
    lab: true,
  })),
};
