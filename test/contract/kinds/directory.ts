import type { PlainObject } from "../../../src/values/plain-data.ts";
import type { KindContract } from "../kind-contract.ts";
import { metadataOwnershipCases } from "../shared-cases.ts";

const directory = (root: string): PlainObject => ({
  path: `${root}/directory`,
  mode: "0750",
});

export const contract: KindContract = {
  type: "conn3x_directory",
  valid: { path: "/a" },
  invalid: [
    [{ path: "relative" }, "path"],
    [{ mode: "0888" }, "mode"],
    [{ owner: "" }, "owner"],
    [{ group: "a\nb" }, "group"],
    [{ on_remove: "x" }, "on_remove"],
    [{ drift: { mode: "x" } }, "drift.mode"],
    [{ recurse: true }, "recurse"],
    [{ keep: ["cache"] }, "keep"],
    [{ purge: false, keep: ["cache"] }, "keep"],
    [{ purge: true, keep: [""] }, "keep"],
  ],
  life: [
    {
      settings: (root) => ({ path: `${root}/parent/dir`, mode: "2750" }),
      known: "path",
      edited: (root) => ({ path: `${root}/parent/dir`, mode: "0700" }),
      another: (root) => ({ path: `${root}/parent/other`, mode: "0700" }),
      drift: { script: (root) => `chmod 0711 '${root}/parent/dir'`, paths: ["mode"] },
      proof: (root) => `[ -n "$(find '${root}/parent' -name dir -type d -perm 2750)" ]`,
      vanish: (root) => `rmdir '${root}/parent/dir'`,
    },
    {
      title: "with recurse",
      prepare: (root) =>
        `mkdir -p '${root}/all/sub'; touch '${root}/all/sub/f'; chmod 600 '${root}/all/sub/f'`,
      settings: (root) => ({ path: `${root}/all`, mode: "0750", recurse: true }),
      known: "path",
      edited: (root) => ({ path: `${root}/all`, mode: "0755", recurse: true }),
      drift: { script: (root) => `chmod 0666 '${root}/all/sub/f'`, paths: ["recurse", "differing[0]"] },
      proof: (root) =>
        `[ -n "$(find '${root}/all' -name sub -perm 750)" ] && [ -n "$(find '${root}/all' -name f -perm 640)" ]`,
      staysWhenRemoved: true,
    },
    {
      title: "with purge",
      prepare: (root) => `mkdir -p '${root}/conf.d'; touch '${root}/conf.d/ours' '${root}/conf.d/kept'`,
      settings: (root) => ({
        path: `${root}/conf.d`,
        purge: true,
        keep: ["kept"],
        managed: [`${root}/conf.d/ours`],
      }),
      known: "path",
      edited: (root) => ({ path: `${root}/conf.d`, purge: true, managed: [`${root}/conf.d/ours`] }),
      drift: {
        script: (root) => `mkdir '${root}/conf.d/d'; touch '${root}/conf.d/d/theirs'`,
        paths: ["extra[0]"],
      },
      proof: (root) => `[ "$(cd '${root}/conf.d' && find . | sort | tr '\n' ' ')" = ". ./kept ./ours " ]`,
      staysWhenRemoved: true,
    },
  ],
  owned: [
    ...metadataOwnershipCases(directory, "directory", { on_remove: "keep" }, undefined),
    {
      setting: "recurse",
      prepare: (root) => `mkdir -p '${root}/directory'; touch '${root}/directory/in'`,
      settings: (root) => ({ ...directory(root), recurse: true }),
      byHand: (root) => `chmod 0604 '${root}/directory/in'`,
      theirs: (root) => `[ -n "$(find '${root}/directory/in' -perm 604)" ]`,
      beside: { mode: "0711" },
      done: (root) => `[ -n "$(find '${root}/directory' -prune -perm 711)" ]`,
    },
  ],
};
