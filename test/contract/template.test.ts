/** Tests the `template` step from the template source to the file on the host. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { createEmbeddedFixture, type EmbeddedFixture } from "./embedded-fixture.ts";

let embedded: EmbeddedFixture;
beforeAll(async () => {
  embedded = await createEmbeddedFixture();
});
afterAll(() => embedded.remove());

const target = () => join(embedded.host.root, "conf");

function step(text: string): string {
  const source = join(embedded.directory, "conf.tftpl");
  writeFileSync(source, text);
  return `step "conf" {\ntemplate {\npath = "${target()}"\nsource = "${source}"\nvars = { on = true }\n}\n}`;
}

test.each([
  ["a ${on}", "a true"],
  ["a ${on}\n\n", "a true\n\n"],
  ["a %{ if on }yes%{ endif }\nb\n", "a yes\nb\n"],
  ["%{ if !on }a%{ endif ~}\n", ""],
])("preserves the line endings of %j", async (text, written) => {
  await embedded.apply(step(text));
  expect(readFileSync(target(), "utf8")).toBe(written);
});

test.each([
  ["${port}", '"port"'],
  ["${var.port}", '"var"'],
])("fails the plan for %s, which is not defined in vars", async (text, name) => {
  const before = 'variable "port" { default = 80 }';
  await expect(embedded.plan(step(text), { before })).rejects.toThrow(name);
});
