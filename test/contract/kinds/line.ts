import type { KindContract } from "../kind-contract.ts";

export const contract: KindContract = {
  type: "conn3x_line",
  valid: { path: "/a", line: "x" },
  invalid: [
    [{ path: "relative" }, "path"],
    [{ line: "a\nb" }, "line"],
    [{ regexp: "(" }, "regexp"],
    [{ insert_after: "(" }, "insert_after"],
    [{ insert_before: "(" }, "insert_before"],
    [{ insert_after: "a", insert_before: "b" }, "insert_before"],
    [{ state: "x" }, "state"],
    [{ validate: "visudo -c" }, "validate"],
    [{ on_remove: "x" }, "on_remove"],
    [{ drift: { mode: "x" } }, "drift.mode"],
    [{ line: null }, "line"],
    [{ line: null, regexp: "a" }, "line"],
    [{ backrefs: true }, "backrefs"],
    [{ regexp: "a", line: "\\1", backrefs: true }, "line"],
  ],
  life: [
    {
      settings: (root) => ({ path: `${root}/conf`, regexp: "^#?Port ", line: "Port 2222", create: true }),
      known: "path",
      edited: (root) => ({ path: `${root}/conf`, regexp: "^#?Port ", line: "Port 2200", create: true }),
      another: (root) => ({ path: `${root}/other`, regexp: "^#?Port ", line: "Port 2200", create: true }),
      drift: {
        script: (root) =>
          `sed 's/^Port.*/#Port 22/' '${root}/conf' >'${root}/x' && mv '${root}/x' '${root}/conf'`,
        paths: ["line"],
      },
      proof: (root) => `[ "$(grep -c '^Port 2222$' '${root}/conf')" = 1 ]`,
      vanish: (root) => `: >'${root}/conf'`,
    },
    {
      title: "that must be absent",
      prepare: (root) => `printf 'a\\nPermitRootLogin yes\\nb' >'${root}/sshd'`,
      settings: (root) => ({ path: `${root}/sshd`, regexp: "^PermitRootLogin", state: "absent" }),
      known: "path",
      edited: (root) => ({ path: `${root}/sshd`, regexp: "^a", state: "absent" }),
      drift: { script: (root) => `printf '\\nPermitRootLogin no\\n' >>'${root}/sshd'`, paths: ["state"] },
      proof: (root) => `! grep PermitRootLogin '${root}/sshd' && grep -q '^a$' '${root}/sshd'`,
      staysWhenRemoved: true,
    },
  ],
  owned: [
    {
      setting: "line",
      settings: (root) => ({
        path: `${root}/conf`,
        regexp: "^Port ",
        line: "Port 2222",
        create: true,
        backup: false,
      }),
      byHand: (root) => `echo 'Port 22' >'${root}/conf'`,
      theirs: (root) => `[ "$(cat '${root}/conf')" = 'Port 22' ]`,
      beside: { backup: true },
    },
    {
      setting: "state",
      prepare: (root) => `printf 'a\\nb\\n' >'${root}/conf'`,
      settings: (root) => ({ path: `${root}/conf`, line: "c", state: "absent" }),
      byHand: (root) => `echo c >>'${root}/conf'`,
      theirs: (root) => `[ "$(tr '\\n' ' ' <'${root}/conf')" = 'a b c ' ]`,
      beside: { backup: true },
    },
  ],
};
