import type { KindContract } from "../kind-contract.ts";

const owned = { lab: true, prepare: () => "groupdel team; true" };
const is = (line: string) => () => `grep -x '${line}' /etc/group`;

export const contract: KindContract = {
  type: "conn3x_group",
  labTest: "kinds/accounts.test.ts",
  valid: { name: "ops" },
  invalid: [
    [{ name: "a:b" }, "name"],
    [{ gid: 1.5 }, "gid"],
    [{ members: [""] }, "members"],
    [{ state: "x" }, "state"],
    [{ on_remove: "x" }, "on_remove"],
    [{ drift: { mode: "x" } }, "drift.mode"],
  ],
  revokesImported: true,
  labLife: [
    {
      settings: () => ({ name: "ops", gid: 2000, members: ["plain"] }),
      known: "name",
      edited: () => ({ name: "ops", gid: 2000, members: ["mail"] }),
      another: () => ({ name: "ops2" }),
      drift: { script: () => "gpasswd -a news ops", paths: ["members[1]"] },
      proof: is("ops:x:2000:plain"),
      vanish: () => "groupdel ops",
      staysWhenRemoved: true,
    },
  ],
  owned: [
    {
      ...owned,
      setting: "state",
      settings: () => ({ name: "team", state: "absent" }),
      byHand: () => "groupadd team",
      theirs: is("team:.*"),
      beside: { system: true },
    },
    {
      ...owned,
      setting: "gid",
      settings: () => ({ name: "team", gid: 2100 }),
      byHand: () => "groupmod -g 2101 team",
      theirs: is("team:x:2101:.*"),
      beside: { members: ["plain"] },
      done: is("team:.*:plain"),
    },
    {
      ...owned,
      setting: "members",
      settings: () => ({ name: "team", members: [] }),
      byHand: () => "gpasswd -a plain team",
      theirs: is("team:.*:plain"),
      beside: { gid: 2102 },
      done: is("team:x:2102:.*"),
    },
  ],
};
