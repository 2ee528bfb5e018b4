import { hash } from "node:crypto";
import { statSync } from "node:fs";
import * as fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import { testEngine } from "../testing/engine.ts";
import { fileBackend } from "./file-backend.ts";
import { SegmentLog } from "./journal/segment-log.ts";
import { contentHash } from "./state-content.ts";

test("refuses a plan that would outgrow the backend, but accepts one that shrinks the state", async () => {
  const engine = testEngine();
  onTestFinished(() => engine.remove());
  const files = (count: number) =>
    `resource "test_file" "a" {\ncount = ${count}\npath = "/a\${count.index}"\ncontent = "${"x".repeat(10_000)}"\n}`;
  const limitTo = (maxBytes: number) => ({ statePath: { ...fileBackend(engine.statePath), maxBytes } });
  await engine.apply(files(8));
  const { size } = statSync(engine.statePath);
  await engine.apply(files(9), limitTo(size * 1.3));
  const refused = await engine.start(files(10), limitTo(size * 1.3));
  await refused.close();
  expect([refused.plan, refused.diagnostics]).toMatchObject([undefined, [{ code: "state-too-large" }]]);
  await engine.apply(files(7), limitTo(size / 2));
  expect(engine.state().resources[0]!.instances).toHaveLength(7);
});

test("hashes a state in pieces with the result that earlier journals have stored", async () => {
  const sortKeys = (_: string, value: unknown) =>
    typeof value === "object" && value !== null && !Array.isArray(value)
      ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
      : value;
  const members = fc.dictionary(fc.oneof(fc.string(), fc.nat(20).map(String)), fc.jsonValue({ maxDepth: 5 }));
  await fc.assert(
    fc.property(members, members, fc.constantFrom(0, 2), (outputs, instance, indent) => {
      const content = { resources: [{ name: "é", instances: [instance, { serial: 1 }] }], outputs };
      const text = JSON.stringify({ serial: 3, terraform_version: "1.12.0", ...content }, null, indent);
      const expected = hash("sha256", JSON.stringify(content, sortKeys));
      expect(contentHash(Buffer.from(text))).toBe(expected);
    }),
  );
});

test("divides a long remote journal into segments, and writes the first one last", async () => {
  const segments = new Map<string, string>();
  const log = new SegmentLog({
    name: "the journal",
    list: async () => [...segments.keys()],
    read: async (names) => names.map((name) => segments.get(name)),
    write: async (name, text) => void segments.set(name, text),
    delete: async (names) => names.forEach((name) => void segments.delete(name)),
  });
  const long = "x".repeat(2 ** 23);
  await log.start([long, "a"]);
  await log.append([long, "b"]);
  await log.append(["c"]);
  expect([...segments.keys()].map((name) => name.at(-1)).join("")).toBe("10234");
  expect((await log.read())?.map((line) => line[0]).join("")).toBe("xaxbc");
});
