import type { KindContract } from "../kind-contract.ts";
import { metadataOwnershipCases } from "../shared-cases.ts";

const prepare = (root: string) => `cd '${root}' && echo theirs >a && mkdir -p b && chmod 0666 a`;
const settings = (root: string) => ({ path: `${root}/a`, mode: "0640" });

export const contract: KindContract = {
  type: "conn3x_permissions",
  notRemoved: "the step does not own the path",
  labTest: "kinds/permissions.test.ts",
  valid: settings(""),
  invalid: [
    [{ path: "a" }, "path"],
    [{ mode: null }, "mode"],
    [{ mode: "0888" }, "mode"],
    [{ mode: "+r" }, "mode"],
    [{ mode: "u+x," }, "mode"],
    [{ mode: "u=g,g=o" }, "mode"],
    [{ mode: "g+X,u+x" }, "mode"],
    [{ owner: "" }, "owner"],
    [{ group: "a:b" }, "group"],
    [{ drift: { mode: "x" } }, "drift.mode"],
  ],
  life: [
    {
      prepare,
      settings: (root) => ({ ...settings(root), mode: "g=r,o-rwx" }),
      known: "path",
      edited: (root) => ({ ...settings(root), mode: "0600" }),
      another: (root) => ({ path: `${root}/b`, mode: "0700" }),
      drift: { script: (root) => `chmod o+r '${root}/a'`, paths: ["mode"] },
      proof: (root) => `[ -n "$(find '${root}/a' -perm 640)" ] && grep -qx theirs '${root}/a'`,
      staysWhenRemoved: true,
    },
  ],
  owned: metadataOwnershipCases(settings, "a", { ignore_missing: true }, undefined).map((row) => ({
    ...row,
    prepare,
  })),
  leftOut: {
    vanish: "the step cannot restore a deleted file; e2e/kinds/permissions.test.ts covers missing paths",
  },
};
