import type { KindContract } from "../kind-contract.ts";

const inFile = (root: string) => ({
  name: "state",
  cwd: root,
  read: 'cat "$CONN3X_NAME"',
  create: 'cat >"$CONN3X_NAME"',
  delete: 'rm "$CONN3X_NAME"',
});

export const contract: KindContract = {
  type: "conn3x_custom",
  labTest: "kinds/custom.test.ts",
  notGenerated: ["read", "want", "create", "delete", "cwd"],
  valid: { name: "a", read: "b", want: "c", create: "d" },
  invalid: [
    ...["name", "read", "create", "update", "delete", "cwd", "user"].map(
      (name) => [{ [name]: "" }, name] as const,
    ),
    [{ create: null }, "create"],
    [{ secret_want: "x" }, "secret_want"],
    [{ compare: "yaml" }, "compare"],
    [{ compare: "json" }, "want"],
    [{ compare: "json_subset", want: null, secret_want: "{}" }, "compare"],
    [{ ignore: ["a..b"] }, "ignore"],
    [{ ignore: ["stamp"] }, "ignore"],
    [{ environment: { "A=B": "x" } }, "environment"],
    [{ secret_environment: { "": "x" } }, "secret_environment"],
    [{ timeout: 0 }, "timeout"],
    [{ on_remove: "x" }, "on_remove"],
    [{ drift: { mode: "x" } }, "drift.mode"],
  ],
  life: [
    {
      settings: (root) => ({ ...inFile(root), want: "one" }),
      known: "name",
      edited: (root) => ({ ...inFile(root), want: "two" }),
      another: (root) => ({ ...inFile(root), name: "other", want: "two" }),
      drift: { script: (root) => `echo by hand >'${root}/state'`, paths: ["want"] },
      proof: (root) => `[ "$(cat '${root}/state')" = one ]`,
      vanish: (root) => `rm '${root}/state'`,
    },
  ],
  // The lab test runs the examples from the documentation instead.
  labLife: [],
  owned: [
    {
      setting: "want",
      settings: (root) => ({ ...inFile(root), want: "ours" }),
      byHand: (root) => `echo theirs >'${root}/state'`,
      theirs: (root) => `grep -q theirs '${root}/state'`,
      beside: { environment: { A: "b" } },
    },
  ],
};
