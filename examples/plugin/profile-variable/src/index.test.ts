import { buildApplyOperations, defineLifecycleTests, useDemoHost } from "conn3x/kind/testing";
import { expect, test } from "vitest";
import { kinds } from "./index.ts";

const kind = kinds[0]!;
const editor = { name: "EDITOR", value: "it's vim" };

test("parses the host's response regardless of the file contents", () => {
  const paths = ["/a", "/b", "/c"];
  expect(kind.read.query.parse(Buffer.from("8\nA=1\nB=2\n-\n0\n"), paths)).toEqual([
    { state: "present", facts: { text: "A=1\nB=2\n" } },
    { state: "absent" },
    { state: "present", facts: { text: "" } },
  ]);
  expect(() => kind.read.query.parse(Buffer.from("what?\n"), ["/a"])).toThrow("has no file length");
});

test("quotes the value for the shell and skips a file that is up to date", () => {
  const [put] = buildApplyOperations(kind, { object: editor, found: { state: "absent" } });
  expect(put).toMatchObject({
    do: "put",
    path: "/etc/profile.d/conn3x-EDITOR.sh",
    content: Buffer.from("export EDITOR='it'\\''s vim'\n"),
  });
  expect(
    buildApplyOperations(kind, {
      object: editor,
      found: { state: "present", facts: { text: "export EDITOR='it'\\''s vim'\n" } },
    }),
  ).toEqual([]);
});

test("does not change an externally managed value", () => {
  const found = { state: "present", facts: { text: "export EDITOR=ed\n" } } as const;
  const ignoring = { ...editor, value: null, drift: { ignore: ["value"] } };
  expect(buildApplyOperations(kind, { object: ignoring, found, prior: editor })).toEqual([]);
});

// The suite creates, changes, repairs, replaces and removes the object on a host inside the test process, and checks
// that the kind follows the rules of the engines.
defineLifecycleTests(
  useDemoHost(),
  [
    {
      type: "conn3x_profile_variable",
      settings: (root) => ({ name: "EDITOR", value: "vim", directory: root }),
      known: "name",
      edited: (root) => ({ name: "EDITOR", value: "nano", directory: root }),
      another: (root) => ({ name: "PAGER", value: "less", directory: root }),
      drift: { script: (root) => `echo "export EDITOR=ed" >${root}/conn3x-EDITOR.sh`, paths: ["value"] },
      proof: (root) => `[ "$(. ${root}/conn3x-EDITOR.sh && echo "$EDITOR")" = vim ]`,
      vanish: (root) => `rm ${root}/conn3x-EDITOR.sh`,
    },
  ],
  kinds,
);
