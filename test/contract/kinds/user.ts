import type { PlainObject } from "../../../src/values/plain-data.ts";
import { selectedProfile } from "../../support/lab/profiles.ts";
import type { KindContract } from "../kind-contract.ts";

const field = (file: string, n: number, text: string) =>
  `[ "$(getent ${file} owned | cut -d: -f${n})" = '${text}' ]`;

/** Returns a case in which the first entry of `settings` is externally managed. */
const owned = (settings: PlainObject, byHand: string, theirs: string) => ({
  setting: Object.keys(settings)[0]!,
  lab: true,
  prepare: () => "userdel owned; true",
  settings: () => ({ name: "owned", create_home: false, ...settings }),
  byHand: () => `${byHand} owned`,
  theirs: () => theirs,
  beside: "comment" in settings ? { shell: "/bin/dash" } : { comment: "edited" },
  ...(!("state" in settings) && { done: () => "getent passwd owned | grep -E 'edited|dash'" }),
});

export const contract: KindContract = {
  type: "conn3x_user",
  labTest: "kinds/accounts.test.ts",
  valid: { name: "alice" },
  invalid: [
    [{ name: "-rf" }, "name"],
    [{ name: "1000" }, "name"],
    [{ uid: -1 }, "uid"],
    [{ group: "a b" }, "group"],
    [{ groups: ["adm,sudo"] }, "groups"],
    [{ comment: "a:0:0" }, "comment"],
    [{ home: "~alice" }, "home"],
    [{ shell: "bash" }, "shell"],
    [{ password_hash: "hunter2" }, "password_hash"],
    [{ expires: "2030-02-30" }, "expires"],
    [{ password_max_days: -2 }, "password_max_days"],
    [{ password_min_days: -2 }, "password_min_days"],
    [{ password_warn_days: -2 }, "password_warn_days"],
    [{ password_inactive_days: -2 }, "password_inactive_days"],
    [{ force_password_change: true }, "force_password_change"],
    [{ force_password_change: true, password_hash: "*" }, "force_password_change"],
    [{ state: "x" }, "state"],
    [{ on_remove: "x" }, "on_remove"],
    [{ drift: { mode: "x" } }, "drift.mode"],
  ],
  revokesImported: true,
  labLife: [
    {
      settings: () => ({ name: "webapp", shell: "/bin/bash", groups: ["adm"] }),
      known: "name",
      edited: () => ({ name: "webapp", shell: "/bin/sh", groups: [] }),
      another: () => ({ name: "webapp2" }),
      drift: { script: () => "usermod -aG sudo webapp", paths: ["groups[1]"] },
      proof: () => '[ "$(id -nG webapp)" = "webapp adm" ]',
      vanish: () => "userdel webapp",
      staysWhenRemoved: true,
    },
  ],
  owned: [
    owned({ state: "absent" }, "useradd -N", "id owned"),
    owned({ uid: 3000 }, "usermod -u 3001", field("passwd", 3, "3001")),
    owned({ group: "users" }, "usermod -g 4", field("passwd", 4, "4")),
    owned({ groups: ["adm"] }, "usermod -G mail", '[ "$(id -nG owned)" = "owned mail" ]'),
    owned({ comment: "ours" }, "usermod -c theirs", field("passwd", 5, "theirs")),
    owned({ home: "/srv/ours" }, "usermod -d /srv/theirs", field("passwd", 6, "/srv/theirs")),
    owned({ create_home: true }, "cd /home; rm -rf", "[ ! -e /home/owned ]"),
    owned({ shell: "/bin/sh" }, "usermod -s /bin/bash", field("passwd", 7, "/bin/bash")),
    owned({ password_hash: `$6$salt$${"o".repeat(86)}` }, "usermod -p theirs", field("shadow", 2, "theirs")),
    owned({ locked: false }, "usermod -L", field("shadow", 2, "!*")),
    owned({ expires: "never" }, "chage -E 30000", field("shadow", 8, "30000")),
    ...(selectedProfile() === "unstable"
      ? []
      : [owned({ password_min_days: 1 }, "chage -m 2", field("shadow", 4, "2"))]),
    owned({ password_max_days: 90 }, "chage -M 2", field("shadow", 5, "2")),
    owned({ password_warn_days: 14 }, "chage -W 2", field("shadow", 6, "2")),
    owned({ password_inactive_days: -1 }, "chage -I 2", field("shadow", 7, "2")),
  ],
};
