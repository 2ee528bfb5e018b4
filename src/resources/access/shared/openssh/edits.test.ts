/**
 * Tests edits of OpenSSH files by comparing their text before and after. `A` and `B` are placeholders for public keys.
 */
import { expect, test } from "vitest";
import { joinLines, splitLines, type TextLine } from "../../../framework/text/lines.ts";
import { editKeys } from "../../authorized_key/edit.ts";
import { parseHostKeys, setHostKeys } from "../../known_host/edit.ts";
import { setOption } from "../../ssh_config_option/edit.ts";
import { findOverridingFile } from "../../ssh_config_option/overrides.ts";
import { validatePublicKeys } from "./public-key.ts";

const expandKeys = (text: string) =>
  text.replace(/\b[AB]\b/g, (letter) => `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIA${letter.repeat(42)}`);
const toLines = (text: string) => splitLines(Buffer.from(expandKeys(text)));
const toText = (lines: readonly TextLine[]) => joinLines(lines).toString();

test.each([
  ["appends a key after a last line that has no newline", "# keys\nB", { key: "A" }, "# keys\nB\nA\n"],
  ["ignores differences in white space", "  A \t me\r\n", { key: "A me\n" }, "  A \t me\r\n"],
  [
    "removes an unrestricted duplicate of a restricted key",
    "restrict A\nA\n",
    { key: "restrict A" },
    "restrict A\n",
  ],
  [
    "ignores a key that appears inside an option value",
    'command="echo \\" A " B\n',
    { key: "A", state: "absent" },
    'command="echo \\" A " B\n',
  ],
  [
    "removes an absent key regardless of its options",
    'from="a b" A me\n#A\n',
    { key: "A", state: "absent" },
    "#A\n",
  ],
  [
    "removes all other lines except comments if exclusive is set",
    "# keys\nB\nnonsense\n",
    { key: "A", exclusive: true },
    "# keys\nA\n",
  ],
] as const)("authorized_keys: %s", (_, before, settings, after) => {
  expect(toText(editKeys(toLines(before), { ...settings, key: expandKeys(settings.key) }))).toBe(
    expandKeys(after),
  );
});

test("rejects a private key without quoting it in the message", () => {
  expect(validatePublicKeys("-----BEGIN OPENSSH PRIVATE KEY-----\nsecret")).toBe(
    "is a private key. Use the public key from the matching .pub file",
  );
});

test.each([
  ["ignores the order of ssh-keyscan's output", "git A\ngit B\n", "# git:22\ngit B\ngit A", "git A\ngit B\n"],
  [
    "keeps the old key for other names on the same line",
    "web,GIT,10.0.0.1 A note\n",
    "B",
    "web,10.0.0.1 A note\ngit B\n",
  ],
  [
    "keeps @revoked lines and wildcard patterns",
    "@revoked git A\ng* A\ngit B\n",
    "",
    "@revoked git A\ng* A\n",
  ],
  [
    "ignores the salted host name in the output of ssh-keyscan -H",
    "git A\n",
    "|1|c2FsdA==|aGFzaA== A",
    "git A\n",
  ],
  ["leaves an entry with a comment unchanged", "git A note\n", "git A note", "git A note\n"],
  [
    "replaces a host key with a certificate authority",
    "git A\n",
    "@cert-authority A",
    "@cert-authority git A\n",
  ],
])("known_hosts: %s", (_, before, keys, after) => {
  expect(toText(setHostKeys(toLines(before), "git", parseHostKeys(expandKeys(keys)), false))).toBe(
    expandKeys(after),
  );
});

test.each([
  [
    "ignores differences in letter case and separators",
    "host=git\n\tuser = x\n",
    ["x"],
    "host=git\n\tuser = x\n",
  ],
  [
    "inserts a new block before Host * and its comment",
    "# all\nHost *\n User y\n",
    ["x"],
    "Host git\n    User x\n# all\nHost *\n User y\n",
  ],
  [
    "indents a new option like the rest of its block",
    "Host git\n\tPort 2\n\n# web\nHost web\n",
    ["x"],
    "Host git\n\tPort 2\n\tUser x\n\n# web\nHost web\n",
  ],
  [
    "treats a Match line as the end of the block",
    "Host git\n User y\nMatch all\n User z",
    ["x", "w"],
    "Host git\n User x\n User w\nMatch all\n User z",
  ],
  [
    "removes a block that becomes empty",
    "Host git\n User y\nHost git web\n User y\n",
    [],
    "Host git web\n User y\n",
  ],
])("ssh_config: %s", (_, before, values, after) => {
  expect(toText(setOption(toLines(before), "git", "User", values))).toBe(after);
});

test.each([
  ["User y\nHost git\nUser x", true],
  ["Host *\nUser y\nHost git\nUser x", true],
  ["Host git\nUser x\nHost *\nUser y", false],
  ["Host g* web\nUser y\nHost git\nUser x", true],
  ["Match all\nUser y\nHost git\nUser x", true],
  ["Host * !git\nUser y\nHost git\nUser x", false],
  ["Host *\nUser x\nHost git\nUser x", false],
])("ssh_config: detects whether the option in %j is overridden (%s)", (text, expected) =>
  expect(
    findOverridingFile({ path: "/a", lines: toLines(text), host: "git", name: "User", value: "x" }) === "/a",
  ).toBe(expected),
);
