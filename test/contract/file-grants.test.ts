/** The revocation of the keys that steps of different kinds declare in a file. `test/e2e/removal` tests real logins. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { userInfo } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { getRevocation } from "../../src/revision/plan-decision.ts";
import { createEmbeddedFixture, type EmbeddedFixture, formatDiagnosticEvents } from "./embedded-fixture.ts";

let embedded: EmbeddedFixture;
let path: string;
beforeEach(async () => {
  embedded = await createEmbeddedFixture();
  mkdirSync(join(embedded.host.root, "alice/.ssh"), { recursive: true });
  path = join(embedded.host.root, "alice/.ssh/authorized_keys");
});
afterEach(() => embedded.remove());

const [alice, bob, carol] = ["A", "B", "C"].map(
  (letter) => `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI${letter.repeat(43)} ${letter}\n`,
) as [string, string, string];

const step = (name: string, kind: string, settings: Record<string, unknown>, meta = "") =>
  `step "${name}" {\n${meta}\n${kind} {\n${Object.entries({ path, ...settings })
    .map(([setting, value]) => `${setting} = ${JSON.stringify(value)}\n`)
    .join("")}}\n}\n`;
const read = () => readFileSync(path, "utf8");

function writeSource(content: string): string {
  const source = join(embedded.directory, "keys");
  writeFileSync(source, content);
  return source;
}

/** Applies a circuit, and returns the notes of its plan. */
async function apply(...request: Parameters<EmbeddedFixture["apply"]>): Promise<string> {
  const { failed, plan } = await embedded.apply(...request);
  expect(failed, formatDiagnosticEvents(embedded.events)).toEqual([]);
  return plan.changes.flatMap(({ decision }) => decision.besides ?? []).join("\n");
}

test.each<[string, () => string]>([
  ["content", () => step("a", "file", { content: alice })],
  ["base64", () => step("a", "file", { content_base64: btoa(alice) })],
  ["a source", () => step("a", "file", { source: writeSource(alice) })],
  ["fragments", () => step("a", "fragments", { parts: { alice } })],
  ["a line", () => step("a", "line", { line: alice.trim() })],
  ["a line with an anchor", () => step("a", "line", { line: alice.trim(), insert_before: "^none" })],
  ["a secret line", () => step("a", "line", { secret_line: alice.trim(), regexp: " A$" })],
])("revokes the adopted key of %s, and keeps a key that was added since", async (_, render) => {
  writeFileSync(path, alice, { mode: 0o600 });
  await apply(render());
  writeFileSync(path, `${alice}# mine\n${bob}`);
  expect(await apply("")).toMatch(/revokes the key SHA256:\S+ in \S+ \(line 1\)/);
  expect(read()).toBe(`# mine\n${bob}`);
});

test("revokes a key when its condition becomes false during the apply", async () => {
  writeFileSync(path, alice);
  await apply(step("a", "file", { content: alice }));
  const probe = 'step "probe" {\ncommand { run = "true" }\n}\n';
  await apply(probe + step("a", "file", { content: alice }, 'when = step.probe.revision == "never"'));
  expect(read()).toBe("");
});

test("warns and keeps a modified file whose declared text is not known", async () => {
  writeFileSync(path, alice);
  await apply(step("a", "file", { source: writeSource(alice) }));
  writeSource(carol);
  writeFileSync(path, alice + carol);
  await apply("");
  expect(formatDiagnosticEvents(embedded.events)).toContain("Access is not revoked");
  expect(read()).toBe(alice + carol);
});

test.each([["adopted"], ["created"]])(
  "revokes only the seed of a modified file that was %s",
  async (origin) => {
    if (origin === "adopted") writeFileSync(path, alice + bob);
    const seed = step("a", "file", { content: alice }, 'drift { ignore = ["content"] }');
    await apply(seed);
    writeFileSync(path, alice + bob);
    await apply(seed);
    expect(await apply("")).toContain("which this step did not declare");
    expect(read()).toBe(bob);
  },
);

test.each([
  ["a destroy", "", { mode: "destroy" }],
  ["on_remove", 'on_remove = "keep"', {}],
] as const)("%s keeps an adopted key", async (_, meta, options) => {
  writeFileSync(path, alice);
  await apply(step("a", "file", { content: alice }, meta));
  await apply("", options);
  expect(read()).toBe(alice);
});

test("a removed block keeps an adopted key", async () => {
  writeFileSync(path, alice);
  await apply(step("a", "file", { content: alice }));
  await apply("", { before: "removed {\nfrom = conn3x_file.web__a\nlifecycle { destroy = false }\n}\n" });
  expect(read()).toBe(alice);
});

test("keeps another adopted file in .ssh", async () => {
  path = path.replace("authorized_keys", "id_ed25519.pub");
  writeFileSync(path, alice);
  await apply(step("a", "file", { content: alice }));
  await apply("");
  expect(read()).toBe(alice);
});

test("deletes a created file, unless another step declares one of its keys", async () => {
  const whole = step("a", "file", { content: alice + bob });
  await apply(whole);
  await apply("");
  expect(existsSync(path)).toBe(false);
  await apply(whole);
  expect(await apply(step("b", "line", { line: bob.trim() }))).toContain("which another step declares");
  expect(read()).toBe(bob);
});

test("revokes the other keys of a block whose first key another step declares", async () => {
  writeFileSync(path, "");
  const line = step("b", "line", { line: alice.trim() });
  await apply(step("a", "block", { name: "team", content: alice + bob }) + line);
  await apply(line);
  expect(read().match(/^ssh.*\n/gm)).toEqual([alice]);
});

test("does not keep a key for a step that restricts it", async () => {
  writeFileSync(path, alice);
  await apply(step("a", "file", { content: alice }));
  await apply(step("b", "line", { line: `restrict ${alice.trim()}` }));
  expect(read()).toBe(`restrict ${alice}`);
});

test.each([
  ["the same key", alice, undefined],
  ["another key", bob, "created"],
])(
  "reports a revocation only if a key step's successor lacks its key, for a file with %s",
  async (_, content, revokes) => {
    await apply(step("a", "authorized_key", { user: userInfo().username, key: alice }));
    const { plan, failed } = await embedded.apply(step("b", "file", { content }));
    expect(failed, formatDiagnosticEvents(embedded.events)).toEqual([]);
    const removal = plan.changes.find(({ decision }) => decision.action === "delete")!;
    expect(getRevocation(removal.decision)).toBe(revokes);
    expect(read()).toBe(content);
  },
);
