/** Tests that the claims of a plug-in executable are compared with each other and with those of the built-in kinds. */
import { afterEach, beforeEach, expect, test } from "vitest";
import { createProgramKind } from "../../../src/plugins/resource/plugin-resource-type.ts";
import { fakeSchema, fakeSend } from "../../../src/plugins/resource/testing/fake-kind.ts";
import { toObjectRequest } from "../../../src/resources/framework/hook-requests.ts";
import { addKind, removeKind } from "../../../src/resources/index.ts";
import { createEmbeddedFixture, type EmbeddedFixture } from "../../contract/embedded-fixture.ts";

let embedded: EmbeddedFixture;
beforeEach(async () => {
  embedded = await createEmbeddedFixture();
});
afterEach(() => {
  removeKind("conn3x_word");
  return embedded.remove();
});

const createKind = (claim: (word: string) => object) =>
  createProgramKind(
    "conn3x-resource-word",
    fakeSend({
      GetSchema: () => ({ ...fakeSchema, optionalMethods: ["Claims"] }),
      Query: ({ subjects }) => ({
        script: subjects
          .map(({ json }: { json: string }) => `cat ${JSON.parse(json).path} 2>/dev/null; echo`)
          .join("\n"),
      }),
      Parse: ({ stdout }) => ({
        found: String(stdout)
          .split("\n")
          .slice(0, -1)
          .map((text) => (text === "" ? { absent: true } : { factsJson: `"${text}"` })),
      }),
      Claims: ({ object }) => ({ claims: [{ attribute: "word", ...claim(JSON.parse(object.json).word) }] }),
    }),
  );

const step = (name: string, kind: string, settings: string) =>
  `step "${name}" {\n${kind} {\n${settings}\n}\n}\n`;
const word = (name: string, text: string) =>
  step(name, "word", `path = "${embedded.host.root}/${name}"\nword = "${text}"`);

test("rejects two steps of a plug-in that claim different values", async () => {
  addKind(createKind((value) => ({ key: ["greeting:"], value })));
  await expect(embedded.apply(word("a", "hello") + word("b", "hi"))).rejects.toThrow(
    "require different values for greeting",
  );
  expect((await embedded.apply(word("a", "hello") + word("b", "hello"))).failed).toEqual([]);
});

test("rejects a step of a plug-in that removes the owner of a file", async () => {
  addKind(createKind((name) => ({ key: [`user:${name}`], absent: true })));
  const file = step("b", "file", `path = "${embedded.host.root}/b"\ncontent = ""\nowner = "root"`);
  await expect(embedded.apply(word("a", "root") + file)).rejects.toThrow("requires user root");
});

test.each([
  [{ key: [] }, "TYPE:NAME"],
  [{ key: ["name"] }, "TYPE:NAME"],
  [{ key: ["a:b"], absent: true, value: "c" }, 'combines "absent"'],
  [{ key: ["a:b"], attribute: "other" }, "not in the schema"],
])("rejects the invalid claim %j", (claim, message) => {
  const kind = createKind(() => claim);
  expect(
    () =>
      kind.role === "step" &&
      kind.occupies.claims!({ ...toObjectRequest(kind, { path: "/a" }), realNames: undefined }),
  ).toThrow(message);
});
