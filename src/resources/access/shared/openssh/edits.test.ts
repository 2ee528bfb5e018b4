/** The edits of OpenSSH's files, as texts before and after. `A` and `B` stand for keys. */
import { expect, test } from "vitest";
import { joinLines, splitLines, type TextLine } from "../../../framework/text/lines.ts";
import { editKeys } from "../../authorized_key/edit.ts";
import { wantedKeys, withKeys } from "../../known_host/edit.ts";
import { isOverridden, withOption } from "../../ssh_config_option/edit.ts";
import { badKeys } from "./public-key.ts";

const keyed = (text: string) =>
  text.replace(/\b[AB]\b/g, (letter) => `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIA${letter.repeat(42)}`);
const linesOf = (text: string) => splitLines(Buffer.from(keyed(text)));
const textOf = (lines: readonly TextLine[]) => joinLines(lines).toString();

test.each([
  ["after a last line without its end", "# keys\nB", { key: "A" }, "# keys\nB\nA\n"],
  ["other white space is no change", "  A \t me\r\n", { key: "A me\n" }, "  A \t me\r\n"],
  ["an unrestricted twin goes", "restrict A\nA\n", { key: "restrict A" }, "restrict A\n"],
  [
    "a key inside an option is none",
    'command="echo \\" A " B\n',
    { key: "A", state: "absent" },
    'command="echo \\" A " B\n',
  ],
  ["absent whatever its options are", 'from="a b" A me\n#A\n', { key: "A", state: "absent" }, "#A\n"],
  ["exclusive keeps only comments", "# keys\nB\nnonsense\n", { key: "A", exclusive: true }, "# keys\nA\n"],
] as const)("authorized_keys: %s", (_, before, want, after) => {
  expect(textOf(editKeys(linesOf(before), { ...want, key: keyed(want.key) }))).toBe(keyed(after));
});

test("a private key is refused, and not repeated", () => {
  expect(badKeys("-----BEGIN OPENSSH PRIVATE KEY-----\nsecret")).toBe(
    "is a private key. Use the public key from the matching .pub file",
  );
});

test.each([
  ["ssh-keyscan's order is no change", "git A\ngit B\n", "# git:22\ngit B\ngit A", "git A\ngit B\n"],
  ["other names keep the old key", "web,GIT,10.0.0.1 A note\n", "B", "web,10.0.0.1 A note\ngit B\n"],
  ["revocations and patterns stay", "@revoked git A\ng* A\ngit B\n", "", "@revoked git A\ng* A\n"],
  ["ssh-keyscan -H, with another salt each time", "git A\n", "|1|c2FsdA==|aGFzaA== A", "git A\n"],
  ["a comment is no change", "git A note\n", "git A note", "git A note\n"],
  ["an authority", "git A\n", "@cert-authority A", "@cert-authority git A\n"],
])("known_hosts: %s", (_, before, keys, after) => {
  expect(textOf(withKeys(linesOf(before), "git", wantedKeys(keyed(keys)), false))).toBe(keyed(after));
});

test.each([
  ["another spelling is no change", "host=git\n\tuser = x\n", ["x"], "host=git\n\tuser = x\n"],
  [
    "before Host * and its comment",
    "# all\nHost *\n User y\n",
    ["x"],
    "Host git\n    User x\n# all\nHost *\n User y\n",
  ],
  [
    "indented as its block",
    "Host git\n\tPort 2\n\n# web\nHost web\n",
    ["x"],
    "Host git\n\tPort 2\n\tUser x\n\n# web\nHost web\n",
  ],
  [
    "a Match ends the block",
    "Host git\n User y\nMatch all\n User z",
    ["x", "w"],
    "Host git\n User x\n User w\nMatch all\n User z",
  ],
  ["an emptied block goes", "Host git\n User y\nHost git web\n User y\n", [], "Host git web\n User y\n"],
])("ssh_config: %s", (_, before, values, after) => {
  expect(textOf(withOption(linesOf(before), "git", "User", values))).toBe(after);
});

test.each([
  ["User y\nHost git\nUser x", true],
  ["Host *\nUser y\nHost git\nUser x", true],
  ["Host git\nUser x\nHost *\nUser y", false],
])("ssh_config: %j is overridden: %s", (text, is) =>
  expect(isOverridden(linesOf(text), "git", "User")).toBe(is),
);
