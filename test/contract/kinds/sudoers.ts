import type { KindContract } from "../kind-contract.ts";

const rule = { name: "life", users: ["plain"], commands: ["/usr/bin/id"], nopasswd: true };

export const contract: KindContract = {
  type: "conn3x_sudoers",
  labTest: "kinds/accounts.test.ts",
  valid: rule,
  invalid: [
    [{ name: "john.doe" }, "name"],
    [{ users: [] }, "users"],
    [{ users: null }, "users"],
    [{ commands: ["systemctl"] }, "commands"],
    [{ commands: ["/bin/id\nALL ALL=ALL"] }, "commands"],
    [{ run_as: "(ALL)" }, "run_as"],
    [{ defaults: [""] }, "defaults"],
    [{ content: "" }, "users"],
    [{ state: "x" }, "state"],
    [{ on_remove: "x" }, "on_remove"],
    [{ drift: { mode: "x" } }, "drift.mode"],
  ],
  revokesImported: true,
  labLife: [
    {
      settings: () => rule,
      known: "name",
      edited: () => ({ ...rule, commands: ["/usr/bin/true"] }),
      another: () => ({ ...rule, name: "other", commands: ["/usr/bin/true"] }),
      drift: { script: () => "chmod 666 /etc/sudoers.d/life", paths: ["rendered"] },
      proof: () => "sudo -l -U plain /usr/bin/id",
      vanish: () => "rm /etc/sudoers.d/life",
    },
  ],
  owned: [
    {
      setting: "state",
      lab: true,
      settings: () => ({ name: "owned", state: "absent" }),
      byHand: () => "echo '# theirs' >/etc/sudoers.d/owned",
      theirs: () => "grep theirs /etc/sudoers.d/owned",
      beside: { on_remove: "keep" },
    },
  ],
};
