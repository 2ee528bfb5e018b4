import type { KindContract } from "../kind-contract.ts";

const file = (name: string) => `/etc/ssh/sshd_config.d/00-${name}.conf`;
const has = (text: string) => () => `grep '${text}' ${file("owned")}`;
const owned = {
  lab: true,
  settings: () => ({ name: "owned", match: "User mail", settings: { MaxSessions: "3" } }),
};

export const contract: KindContract = {
  type: "conn3x_sshd",
  labTest: "kinds/accounts.test.ts",
  valid: { name: "a", settings: { Port: "22" } },
  invalid: [
    [{ name: "../a" }, "name"],
    [{ settings: {} }, "settings"],
    [{ settings: { MATCH: "all" } }, "settings"],
    [{ settings: { Port: "1", port: "2" } }, "settings"],
    [{ match: "Match User a" }, "match"],
    [{ on_remove: "x" }, "on_remove"],
    [{ drift: { mode: "x" } }, "drift.mode"],
  ],
  labLife: [
    {
      settings: () => ({ name: "life", settings: { MaxAuthTries: "4", X11Forwarding: "false" } }),
      known: "name",
      edited: () => ({ name: "life", settings: { MaxAuthTries: "5" } }),
      another: () => ({ name: "other", settings: { LoginGraceTime: "100" } }),
      drift: { script: () => `sed -i s/4/9/ ${file("life")}`, paths: ['settings["MaxAuthTries"]'] },
      proof: () => "sshd -T | grep -ix 'maxauthtries 4'",
      vanish: () => `rm ${file("life")}`,
    },
  ],
  owned: [
    {
      ...owned,
      setting: "settings",
      byHand: () => `sed -i s/3/7/ ${file("owned")}`,
      theirs: has("MaxSessions 7"),
      beside: { match: "User news" },
      done: has("news"),
    },
    {
      ...owned,
      setting: "match",
      byHand: () => `sed -i s/mail/news/ ${file("owned")}`,
      theirs: has("news"),
      beside: { settings: { MaxSessions: "7" } },
      done: has("MaxSessions 7"),
    },
  ],
};
