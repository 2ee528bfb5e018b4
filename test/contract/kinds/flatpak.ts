import type { KindContract } from "../kind-contract.ts";

const name = "org.test.One";
const one = () => ({ name, remote: "first", state: "present" });
const uninstall = () => `flatpak uninstall -y --noninteractive ${name}`;
const isInstalled = `[ -d /var/lib/flatpak/runtime/${name} ]`;
const row = { settings: one, beside: { timeout: 900 }, lab: true };

/** The commit of version 1. It depends on the architecture, so the lab test sets it after building that version. */
export const built = { olderCommit: "" };

export const contract: KindContract = {
  type: "conn3x_flatpak",
  labTest: "software/flatpak.test.ts",
  valid: { name: "org.example.App" },
  invalid: [
    [{ name: "firefox" }, "name"],
    [{ state: "x" }, "state"],
    [{ remote: "-x" }, "remote"],
    [{ remote_url: "http://example.com/a", remote: "a" }, "remote_url"],
    [{ remote: null, remote_url: "/a" }, "remote"],
    [{ commit: "abc" }, "commit"],
    [{ timeout: 0 }, "timeout"],
    [{ on_remove: "x" }, "on_remove"],
    [{ drift: { mode: "x" } }, "drift.mode"],
  ],
  labLife: [
    {
      settings: one,
      known: "name",
      edited: () => ({ ...one(), state: "absent" }),
      another: () => ({ ...one(), name: "org.test.OneMore" }),
      drift: { script: uninstall, paths: ["state"] },
      proof: () => isInstalled,
      staysWhenRemoved: true,
    },
  ],
  owned: [
    { ...row, setting: "state", byHand: uninstall, theirs: () => `! ${isInstalled}` },
    {
      ...row,
      setting: "remote",
      byHand: () => `flatpak install -y --noninteractive --reinstall second ${name}`,
      theirs: () => `[ "$(flatpak info -o ${name})" = second ]`,
    },
    {
      ...row,
      setting: "commit",
      settings: () => ({ ...one(), commit: built.olderCommit }),
      byHand: () => `flatpak update -y --noninteractive ${name}`,
      theirs: () => `grep -qx 2 /var/lib/flatpak/runtime/${name}/*/*/active/files/version`,
    },
  ],
  leftOut: { vanish: "an uninstalled flatpak is reported as drift in state, not as a missing object" },
};
