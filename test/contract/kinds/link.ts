import type { KindContract } from "../kind-contract.ts";

export const contract: KindContract = {
  type: "conn3x_link",
  valid: { path: "/a", target: "b" },
  invalid: [
    [{ path: "relative" }, "path"],
    [{ target: "" }, "target"],
    [{ kind: "soft" }, "kind"],
    [{ kind: "hard", target: "relative" }, "target"],
    [{ on_remove: "x" }, "on_remove"],
    [{ drift: { mode: "x" } }, "drift.mode"],
  ],
  life: [
    {
      settings: (root) => ({ path: `${root}/links/current`, target: "release 1" }),
      known: "path",
      edited: (root) => ({ path: `${root}/links/current`, target: "release 2" }),
      another: (root) => ({ path: `${root}/links/next`, target: "release 2" }),
      drift: {
        script: (root) => `ln -sfn elsewhere '${root}/links/current'`,
        paths: ["target"],
      },
      proof: (root) => `[ "$(readlink '${root}/links/current')" = 'release 1' ]`,
      vanish: (root) => `rm '${root}/links/current'`,
    },
    {
      title: "as a hard link",
      prepare: (root) => `mkdir '${root}/h'; echo one >'${root}/h/one'; echo two >'${root}/h/two'`,
      settings: (root) => ({ path: `${root}/h/link`, target: `${root}/h/one`, kind: "hard" }),
      known: "path",
      edited: (root) => ({ path: `${root}/h/link`, target: `${root}/h/two`, kind: "hard" }),
      another: (root) => ({ path: `${root}/h/next`, target: `${root}/h/two`, kind: "hard" }),
      drift: {
        script: (root) => `cp '${root}/h/one' '${root}/h/new' && mv '${root}/h/new' '${root}/h/one'`,
        paths: ["target"],
      },
      proof: (root) => `[ '${root}/h/link' -ef '${root}/h/one' ]`,
      vanish: (root) => `rm '${root}/h/link'`,
    },
  ],
  owned: [
    {
      setting: "target",
      settings: (root) => ({ path: `${root}/link`, target: "ours" }),
      byHand: (root) => `ln -sfn theirs '${root}/link'`,
      theirs: (root) => `[ "$(readlink '${root}/link')" = theirs ]`,
      beside: { force: true },
    },
    {
      setting: "kind",
      prepare: (root) => `: >'${root}/file'`,
      settings: (root) => ({ path: `${root}/link`, target: `${root}/file`, kind: "hard" }),
      byHand: (root) => `ln -sfn '${root}/file' '${root}/link'`,
      theirs: (root) => `[ -L '${root}/link' ]`,
      beside: { force: true },
    },
  ],
};
