import type { KindContract } from "../kind-contract.ts";

const hello = () => ({
  name: "hello",
  state: "present",
  channel: "stable",
  hold: false,
  options: { port: "80" },
});
const row = (setting: string, byHand: string, theirs: string) => ({
  setting,
  settings: hello,
  byHand: () => byHand,
  theirs: () => theirs,
  beside: { classic: true },
  lab: true,
});

export const contract: KindContract = {
  type: "conn3x_snap",
  labTest: "software/snap.test.ts",
  valid: { name: "hello" },
  invalid: [
    [{ name: "Hello" }, "name"],
    [{ state: "x" }, "state"],
    [{ channel: "--edge" }, "channel"],
    [{ options: { "a=b": "c" } }, "options"],
    [{ timeout: 0 }, "timeout"],
    [{ on_remove: "x" }, "on_remove"],
    [{ drift: { mode: "x" } }, "drift.mode"],
  ],
  labLife: [
    {
      settings: hello,
      known: "name",
      edited: () => ({ ...hello(), channel: "2" }),
      another: () => ({ name: "other" }),
      drift: { script: () => "snap refresh --channel=latest/edge hello", paths: ["channel"] },
      proof: () => "snap list | grep -q '^hello .* latest/stable '",
      staysWhenRemoved: true,
    },
  ],
  owned: [
    row("state", "snap remove hello", "! snap list | grep -q hello"),
    row("channel", "snap refresh --channel=latest/edge hello", "snap list | grep -q edge"),
    row("hold", "snap refresh --hold hello", "snap list | grep -q held"),
    row("options", "snap set hello port=81", "snap get -d hello | grep -q 81"),
  ],
  leftOut: { vanish: "an uninstalled snap is reported as drift in state, not as a missing object" },
};
