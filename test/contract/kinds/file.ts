import type { PlainObject } from "../../../src/values/plain-data.ts";
import type { KindContract } from "../kind-contract.ts";
import { metadataOwnershipCases } from "../shared-cases.ts";

const file = (root: string): PlainObject => ({
  path: `${root}/file`,
  content: "ours\n",
  mode: "0640",
});

export const contract: KindContract = {
  type: "conn3x_file",
  valid: { path: "/a", content: "x" },
  invalid: [
    [{ path: "relative" }, "path"],
    [{ path: "/" }, "path"],
    [{ path: "/a/../b" }, "path"],
    [{ content: null, content_base64: "***" }, "content_base64"],
    [{ secret_encoding: "hex" }, "secret_encoding"],
    [{ content: null, source: "" }, "source"],
    [{ content_base64: "eA==" }, "content_base64"],
    [{ content: null }, "content"],
    [{ mode: "999" }, "mode"],
    [{ mode: "644 " }, "mode"],
    [{ default_mode: "999" }, "default_mode"],
    [{ default_mode: "0644", mode: "0644" }, "default_mode"],
    [{ default_mode: "0644", private_group: "" }, "private_group"],
    [{ private_group: "root" }, "private_group"],
    [{ owner: "a:b" }, "owner"],
    [{ group: "" }, "group"],
    [{ validate: "visudo -c" }, "validate"],
    [{ on_remove: "maybe" }, "on_remove"],
    [{ drift: { mode: "sometimes" } }, "drift.mode"],
    [{ drift: { ignore: ["path"] } }, "drift.ignore[0]"],
  ],
  life: [
    {
      settings: (root) => ({ path: `${root}/a b/it's`, content: "one\ntwo\n", mode: "0604" }),
      known: "path",
      edited: (root) => ({ path: `${root}/a b/it's`, content: "one\nthree", mode: "0604" }),
      another: (root) => ({ path: `${root}/other`, content: "one\nthree" }),
      drift: { script: (root) => `echo by hand >>'${root}/a b/it'"'"s`, paths: ["content", "sha256"] },
      proof: (root) =>
        `[ "$(cat '${root}/a b/it'"'"s; echo x)" = "$(printf 'one\\ntwo\\nx')" ] && [ -n "$(find '${root}/a b' -name 'it*' -perm 604)" ]`,
      vanish: (root) => `rm '${root}/a b/it'"'"s`,
    },
    {
      title: "with a secret",
      settings: (root) => ({ path: `${root}/key`, secret_content: "t0ps3cret\n", mode: "0600" }),
      known: "path",
      edited: (root) => ({ path: `${root}/key`, secret_content: "an0ther", mode: "0600" }),
      another: (root) => ({ path: `${root}/other-key`, secret_content: "an0ther", mode: "0600" }),
      drift: { script: (root) => `echo by hand >>'${root}/key'`, paths: ["secret_intact"] },
      proof: (root) => `[ "$(cat '${root}/key'; echo x)" = "$(printf 't0ps3cret\nx')" ]`,
      vanish: (root) => `rm '${root}/key'`,
    },
  ],
  owned: [
    {
      setting: "content",
      settings: file,
      byHand: (root) => `echo theirs >'${root}/file'`,
      theirs: (root) => `[ "$(cat '${root}/file')" = theirs ]`,
      beside: { mode: "0600" },
      done: (root) => `[ "$(stat -c %a '${root}/file')" = 600 ]`,
    },
    {
      setting: "content_base64",
      settings: (root) => ({ ...file(root), content: null, content_base64: "b3Vycwo=" }),
      byHand: (root) => `echo theirs >'${root}/file'`,
      theirs: (root) => `[ "$(cat '${root}/file')" = theirs ]`,
      beside: { mode: "0600" },
      done: (root) => `[ "$(stat -c %a '${root}/file')" = 600 ]`,
    },
    ...metadataOwnershipCases(
      file,
      "file",
      { content: "newer\n" },
      (path) => `[ "$(cat '${path}')" = newer ]`,
    ),
  ],
};
