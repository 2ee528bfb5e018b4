import { expect, test } from "vitest";
import type { Key } from "../../../model/key.ts";
import type { PlainObject } from "../../../values/plain-data.ts";
import { withDefaults } from "../../framework/hook-requests.ts";
import { encodeResponse } from "../../framework/sections.test-helper.ts";
import { buildApplyOperations } from "../../framework/step-lifecycle.ts";
import { userKind } from "./user.ts";

const response = encodeResponse({
  passwd: ["ann:x:1000:1000:Ann:/home/ann:/bin/sh", "+::::::"],
  "other-passwd": "remote:*:7000:7000::/net/remote:/bin/sh",
  group: ["ann:x:1000:", "adm:x:4:ann"],
  "program usermod": "",
  shadow: "ann:!:",
});

function listCommands(settings: PlainObject, created: readonly Key[] = []): readonly string[] {
  const unset = Object.fromEntries(Object.keys(userKind.schema.attributes).map((name) => [name, null]));
  const desired = { ...unset, name: "ann", ...settings };
  const [found] = userKind.read.query.parse(response, [
    userKind.read.query.subject(withDefaults(userKind, desired)),
  ]);
  const ownership = { created, kept: [] };
  return buildApplyOperations(userKind, { object: desired, found: found!, ownership }).flatMap(
    (operation) => {
      if (operation.do === "refuse") return [operation.summary];
      return operation.do === "script" ? operation.script.text.split("\n").slice(2) : [];
    },
  );
}

test.each<[PlainObject, string[]]>([
  [{ uid: 1000, home: "/home/ann/", group: "ann", groups: ["adm", "adm"], expires: "never" }, []],
  [{ uid: 1000, home: "/home/ann", shell: "/bin/zsh" }, ["usermod -s /bin/zsh -- ann"]],
  [{ comment: "" }, ["usermod -c '' -- ann"]],
  [{ password_hash: "$6$a$b" }, ["printf '%s:%s\\n' ann '$6$a$b' | chpasswd -e"]],
  [{ groups: ["wheel"] }, ["Group not found"]],
  [{ name: "remote", groups: ["adm"] }, ["gpasswd -a remote adm >/dev/null"]],
  [{ name: "remote", shell: "/bin/zsh" }, ["User is not a local account"]],
])("applies the settings %j", (settings, expected) => expect(listCommands(settings)).toEqual(expected));

test("fails on a truncated response instead of treating the user as deleted", () => {
  expect(() => userKind.read.query.parse(response.subarray(0, 120), [])).toThrow("incomplete");
});

test.each<[PlainObject, string[]]>([
  [{}, ["gpasswd -d ann adm >/dev/null"]],
  [{ drift: { mode: "warn" } }, []],
  [{ drift: { ignore: ["groups"] } }, []],
  [{ drift: { mode: "warn" }, groups: [], append: true }, ["gpasswd -d ann adm >/dev/null"]],
])("revokes an added membership unless the drift policy hides the groups: %j", (settings, expected) =>
  expect(listCommands(settings, [["user:ann", "group:adm"]])).toEqual(expected),
);
