import { expect, test } from "vitest";
import { listRuleAccounts, renderSudoers } from "./rules.ts";

const unset = {
  users: null,
  commands: null,
  run_as: "root",
  nopasswd: false,
  setenv: false,
  defaults: null,
  content: null,
};

test.each([
  [{ users: ["a", "%b c"], commands: ["ALL"] }, "a,%b\\ c ALL=(root) ALL\n"],
  [
    { users: ["a"], commands: ["/bin/x 1,2\\,3", "/bin/y"], run_as: "ALL:ALL", nopasswd: true, setenv: true },
    "a ALL=(ALL:ALL) NOPASSWD: SETENV: /bin/x 1\\,2\\,3, /bin/y\n",
  ],
  [{ users: ["#x", "#1000", "!%#27"], commands: ["ALL"] }, "\\#x,#1000,!%#27 ALL=(root) ALL\n"],
  [{ users: ["a"], commands: ["/bin/x ^[[:alpha:]]+$"] }, "a ALL=(root) /bin/x ^[[:alpha:]]+$\n"],
  [{ users: ["a"], commands: ["/bin/x=y ^a{1,2}=#$"] }, "a ALL=(root) /bin/x\\=y ^a{1,2}=\\#$\n"],
  [{ users: ["a"], commands: ["sudoedit ^/etc/a:b$"] }, "a ALL=(root) sudoedit ^/etc/a:b$\n"],
  [{ users: ["a"], commands: ["/bin/x ^a$, ALL, ^b$"] }, "a ALL=(root) /bin/x ^a$\\, ALL\\, ^b$\n"],
  [{ defaults: ["use_pty"] }, "Defaults use_pty\n"],
  [{ content: "# no end" }, "# no end\n"],
])("renders the settings %j", (settings, text) =>
  expect(renderSudoers({ ...unset, ...settings })).toBe(text),
);

test.each<[{ users?: string[]; run_as?: string }, string[]]>([
  [{ users: ["ann", "%domain users", "!bob"] }, ["user ann", "group domain users", "user bob"]],
  [{ users: ["ALL", "ADMINS", "#1000", "%#27", "+net", "%:other"] }, []],
  [{ run_as: "ann, %staff:adm" }, ["user ann", "group staff", "group adm"]],
  [{ run_as: "ALL:ALL" }, []],
])("finds that the rule %j refers to the accounts %j", (settings, accounts) =>
  expect(
    listRuleAccounts(settings.users ?? null, settings.run_as).map(({ key }) => key.join().replace(":", " ")),
  ).toEqual(accounts),
);
