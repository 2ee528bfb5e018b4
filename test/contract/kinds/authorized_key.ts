import type { PlainObject } from "../../../src/values/plain-data.ts";
import type { KindContract } from "../kind-contract.ts";
import { publicKey } from "../public-keys.ts";

const [one, two] = [publicKey(1), publicKey(2)];
const file = "/home/plain/.ssh/authorized_keys";

const owned = (setting: string, settings: PlainObject, line: string) => ({
  setting,
  lab: true,
  settings: (root: string) => ({ user: "plain", path: `${root}/keys`, key: one, ...settings }),
  byHand: (root: string) => `echo '${line}' >>${root}/keys`,
  theirs: (root: string) => `grep -x '${line}' ${root}/keys`,
  beside: { on_remove: "keep" },
});

export const contract: KindContract = {
  type: "conn3x_authorized_key",
  labTest: "kinds/accounts.test.ts",
  valid: { user: "alice", key: one },
  invalid: [
    [{ user: "a/b" }, "user"],
    [{ key: "" }, "key"],
    [{ key: "~/.ssh/id_ed25519.pub" }, "key"],
    [{ key: one.slice(0, -4) }, "key"],
    [{ key: `from=10.0.0.1 ${one}` }, "key"],
    [{ key: `${one} a\r${two}` }, "key"],
    [{ key: `${one} a\0${two}` }, "key"],
    [{ key: `${one}\npty ${two}`, options: "restrict" }, "key"],
    [{ key: `cert-authority ${one}`, options: "" }, "key"],
    [{ options: "restrict pty" }, "options"],
    [{ options: 'command="a\\"' }, "options"],
    [{ options: `command="\n${two} "` }, "options"],
    [{ path: "~/keys" }, "path"],
    [{ state: "absent", exclusive: true }, "exclusive"],
    [{ state: "x" }, "state"],
    [{ on_remove: "x" }, "on_remove"],
    [{ drift: { mode: "x" } }, "drift.mode"],
  ],
  revokesImported: true,
  importedAs: `plain/${one}`,
  labLife: [
    {
      settings: () => ({ user: "plain", key: `restrict ${one} first` }),
      known: "user",
      edited: () => ({ user: "plain", key: two }),
      another: () => ({ user: "backup", key: two }),
      drift: { script: () => `sed -i 's/^restrict //' ${file}`, paths: ["key"] },
      proof: () => `grep -x 'restrict ${one} first' ${file}`,
      vanish: () => `sed -i /first/d ${file}`,
    },
  ],
  owned: [
    owned("key", {}, `${one} theirs`),
    {
      ...owned("options", { options: "restrict" }, `no-pty ${one}`),
      byHand: (root) => `sed -i s/^restrict/no-pty/ ${root}/keys`,
    },
    owned("exclusive", { exclusive: true }, two),
    owned("state", { state: "absent" }, one),
  ],
};
