import type { PlainObject } from "../../../src/values/plain-data.ts";
import type { KindContract } from "../kind-contract.ts";
import { publicKey } from "../public-keys.ts";

const [one, two] = [publicKey(1), publicKey(2)];
const file = "/etc/ssh/ssh_known_hosts";

const owned = (setting: string, settings: PlainObject) => ({
  setting,
  lab: true,
  settings: (root: string) => ({ name: "git", path: `${root}/hosts`, ...settings }),
  byHand: (root: string) => `echo 'git ${two}' >${root}/hosts`,
  theirs: (root: string) => `[ "$(cat ${root}/hosts)" = 'git ${two}' ]`,
  beside: { hash: true },
});

export const contract: KindContract = {
  type: "conn3x_known_host",
  labTest: "kinds/accounts.test.ts",
  valid: { name: "git", key: one },
  invalid: [
    [{ name: "git:2222" }, "name"],
    [{ name: "a,b" }, "name"],
    [{ name: "fd00:0::2" }, "name"],
    [{ key: null }, "key"],
    [{ key: `@revoked git ${one}` }, "key"],
    [{ name: "*.lan", hash: true }, "hash"],
    [{ user: "a b" }, "user"],
    [{ path: "hosts" }, "path"],
    [{ state: "x" }, "state"],
    [{ on_remove: "x" }, "on_remove"],
    [{ drift: { mode: "x" } }, "drift.mode"],
  ],
  importedAs: "a",
  labLife: [
    {
      settings: () => ({ name: "a", key: one }),
      known: "name",
      edited: () => ({ name: "a", key: two }),
      another: () => ({ name: "b", key: two }),
      drift: { script: () => `echo 'a ${two}' >>${file}`, paths: ["key"] },
      proof: () => `ssh-keygen -F a -f ${file} | grep '${one}'`,
      vanish: () => `ssh-keygen -R a -f ${file}`,
    },
  ],
  owned: [owned("key", { key: one }), owned("state", { state: "absent" })],
};
