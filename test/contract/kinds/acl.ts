import type { PlainObject } from "../../../src/values/plain-data.ts";
import type { KindContract } from "../kind-contract.ts";

const settings = (root: string) => ({ path: `${root}/a`, entry: "user:plain", permissions: "rw" });
const prepare = (root: string) => `mkdir ${root}/a ${root}/b; : >${root}/a/file`;

const owned = (setting: string, more: PlainObject, file: string) => ({
  setting,
  lab: true,
  prepare,
  settings: (root: string) => ({ ...settings(root), ...more }),
  byHand: (root: string) => `setfacl -m u:plain:x ${root}/${file}`,
  theirs: (root: string) => `getfacl ${root}/${file} | grep -x user:plain:--x`,
  beside: { on_remove: "keep" },
});

export const contract: KindContract = {
  type: "conn3x_acl",
  labTest: "kinds/file-rights.test.ts",
  valid: settings(""),
  invalid: [
    [{ path: "a" }, "path"],
    [{ entry: "user:plain:rw" }, "entry"],
    [{ entry: "other:" }, "entry"],
    [{ entry: "default:other", state: "absent" }, "entry"],
    [{ permissions: "6" }, "permissions"],
    [{ permissions: null }, "permissions"],
    [{ state: "x" }, "state"],
    [{ on_remove: "x" }, "on_remove"],
    [{ drift: { mode: "x" } }, "drift.mode"],
  ],
  revokesImported: true,
  labLife: [
    {
      prepare,
      settings,
      known: "path",
      edited: (root) => ({ ...settings(root), permissions: "r" }),
      another: (root) => ({ ...settings(root), path: `${root}/b` }),
      drift: { script: (root) => `chmod g-w ${root}/a`, paths: ["permissions"] },
      proof: (root) => `getfacl ${root}/a | grep -x user:plain:rw-`,
      vanish: (root) => `setfacl -b ${root}/a`,
    },
  ],
  owned: [
    owned("permissions", {}, "a"),
    owned("recurse", { recurse: true }, "a/file"),
    owned("state", { state: "absent", permissions: null }, "a"),
  ],
};
