import type { KindContract } from "../kind-contract.ts";

const code = (root: string) => ({
  path: `${root}/code`,
  url: "file:///srv/origin",
  ref: "v1",
  local_changes: "discard",
});

export const contract: KindContract = {
  type: "conn3x_git",
  labTest: "software/git.test.ts",
  valid: { path: "/a", url: "git@example.com:a.git" },
  invalid: [
    [{ path: "a" }, "path"],
    [{ url: "--upload-pack=x" }, "url"],
    [{ url: "ext::sh -c id" }, "url"],
    [{ url: "https://me:pw@example.com/a" }, "url"],
    [{ url: "/srv/a\fb" }, "url"],
    [{ ref: "a\u001bb" }, "ref"],
    [{ ref: "-x" }, "ref"],
    [{ ref: "a:b" }, "ref"],
    [{ depth: 0 }, "depth"],
    [{ local_changes: "x" }, "local_changes"],
    [{ signed_by: [] }, "signed_by"],
    [{ signed_by: ["ABCD"] }, "signed_by"],
    [{ owner: "-x" }, "owner"],
    [{ ssh_key_file: "~/.ssh/id" }, "ssh_key_file"],
    [{ login_user: "a\nb" }, "login_user"],
    [{ login_password: "a\nb" }, "login_password"],
    [{ timeout: 0 }, "timeout"],
    [{ on_remove: "x" }, "on_remove"],
    [{ drift: { mode: "x" } }, "drift.mode"],
  ],
  labLife: [
    {
      settings: code,
      known: "path",
      edited: (root) => ({ ...code(root), ref: "main" }),
      another: (root) => ({ ...code(root), path: `${root}/other` }),
      drift: { script: (root) => `echo by hand >${root}/code/version`, paths: ["modified[0]"] },
      proof: (root) => `grep -qx 1 ${root}/code/version`,
      vanish: (root) => `rm -rf ${root}/code`,
    },
  ],
  owned: [
    {
      setting: "url",
      settings: code,
      byHand: (root) => `git -C ${root}/code remote set-url origin /srv/origin`,
      theirs: (root) => `[ "$(git -C ${root}/code remote get-url origin)" = /srv/origin ]`,
      beside: { ref: "main" },
      done: (root) => `grep -qx 3 ${root}/code/version`,
      lab: true,
    },
  ],
};
