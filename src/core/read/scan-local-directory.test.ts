import { hash, randomBytes } from "node:crypto";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { HostError, type Session } from "../../host/ssh/index.ts";
import { treeKind } from "../../resources/files/tree/tree.ts";
import { fromPlain } from "../../values/plain-data.ts";
import { schemaType } from "../../values/schema/schema.ts";
import { createProvider } from "../create-provider.ts";
import { plainObject } from "../terraform-value-conversion.ts";
import { readLocalTree, scanDirectory } from "./scan-local-directory.ts";

test("scans a source once for all hosts of a plan, and again after an apply or for the next plan", async () => {
  const source = mkdtempSync(join(tmpdir(), "conn3x-scan-"));
  onTestFinished(() => rmSync(source, { recursive: true }));
  const query = () => Promise.reject(new HostError("unreachable", "web", "no answer"));
  const provider = createProvider({
    sessions: {
      session: (login) => ({ login, query, access: { current() {} } }) as unknown as Session,
      close: async () => {},
    },
  });
  const type = schemaType(provider.schema.resources.get("conn3x_tree")!);
  const plan = async (address: string) => {
    const { planned } = await provider.planResource({
      type: "conn3x_tree",
      config: fromPlain({ path: "/srv/site", source, ssh: { address, user: "root" } }, type),
      prior: fromPlain(null, type),
      priorPrivate: new Uint8Array(),
    });
    return Object.keys(plainObject(planned).files!);
  };

  writeFileSync(join(source, "a"), "");
  expect(await plan("web1")).toEqual(["a"]);
  writeFileSync(join(source, "b"), "");
  expect(await plan("web2")).toEqual(["a"]);
  provider.configure(fromPlain(null, schemaType(provider.schema.provider)));
  expect(await plan("web2")).toEqual(["a", "b"]);

  // Any step can change the source, even if it fails. A source that is unknown until then is planned again.
  const file = schemaType(provider.schema.resources.get("conn3x_file")!);
  const planned = fromPlain({ path: "/c", id: "/c", content: "", ssh: { address: "web1" } }, file);
  const request = {
    type: "conn3x_file",
    config: planned,
    planned,
    prior: fromPlain(null, file),
    plannedPrivate: new Uint8Array(),
  };
  writeFileSync(join(source, "c"), "");
  await provider.applyResource(request);
  expect(await plan("web2")).toEqual(["a", "b", "c"]);
});

test.each(["caf\u00e9.txt", "cafe*"])(
  "excludes a decomposed file name with the pattern %s",
  async (pattern) => {
    const path = mkdtempSync(join(tmpdir(), "conn3x-scan-"));
    onTestFinished(() => rmSync(path, { recursive: true }));
    writeFileSync(join(path, "cafe\u0301.txt"), "");
    expect(await scanDirectory({ path, exclude: [pattern] })).toEqual({ entries: new Map() });
  },
);

test("computes the SHA-256 hash of small and large files", async () => {
  const source = mkdtempSync(join(tmpdir(), "conn3x-scan-"));
  onTestFinished(() => rmSync(source, { recursive: true }));
  const expected = [32_767, 0, 1, 32_768, 32_769, 600_000].map((size, i) => {
    const [input, executable] = [randomBytes(size), i % 2 === 0];
    writeFileSync(join(source, String(i)), input, { mode: executable ? 0o700 : 0o600 });
    const sha256 = hash("sha256", input);
    return [String(i), { type: "file", sha256, executable }] as const;
  });
  const config = fromPlain({ path: "/srv/site", source }, schemaType(treeKind.schema));
  expect(await readLocalTree(treeKind, config, new Map())).toEqual({ entries: new Map(expected) });
});

test.each([
  ["file", "outside/key", { problem: expect.stringContaining("source/z") }],
  ["directory", "outside", { entries: expect.any(Map) }],
])("does not follow a link that replaces a listed %s", async (type, target, expected) => {
  const root = mkdtempSync(join(tmpdir(), "conn3x-scan-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const [source, victim] = [join(root, "source"), join(root, "source/z")];
  for (const directory of [source, join(root, "outside")]) mkdirSync(directory);
  writeFileSync(join(root, "outside/key"), "secret");
  writeFileSync(join(source, "a"), "");
  if (type === "file") writeFileSync(victim, "");
  else mkdirSync(victim);
  const config = fromPlain({ path: "/srv/site", source }, schemaType(treeKind.schema));
  // The scan lists the directory synchronously, and pauses after the first entry.
  const scan = readLocalTree(treeKind, config, new Map());
  rmSync(victim, { recursive: true });
  symlinkSync(join(root, target), victim);
  const tree = await scan;
  expect(tree).toEqual(expected);
  if (tree !== undefined && "entries" in tree)
    expect([...tree.entries].slice(1)).toEqual([["z", { type: "link", target: join(root, target) }]]);
});
