import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, readlinkSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { measureTar, parseTar, streamTar, type TarMember, toTarContent } from "./tar.ts";

const file = (name: string, bytes: Buffer): TarMember => ({
  type: "file",
  name,
  content: toTarContent(bytes),
});

const programs = ["tar", "busybox tar"].filter(
  (name) => spawnSync(name.split(" ")[0]!, ["--help"]).status === 0,
);

test.each(programs)(
  "%s unpacks names and contents of lengths around the format's limits",
  async (program) => {
    const directory = mkdtempSync(join(tmpdir(), "conn3x-tar-"));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const files = [0, 1, 511, 512, 513, 600_000].map((size, i) => ({
      name: `d/é${"n".repeat(93 + i)}`,
      bytes: Buffer.alloc(size, "content"),
    }));
    const target = "../".repeat(200);
    const members: TarMember[] = [
      { type: "directory", name: "d" },
      ...files.map(({ name, bytes }) => file(name, bytes)),
      { type: "link", name: "l".repeat(200), target },
    ];
    const archive = await buffer(streamTar(members));
    expect(archive.length).toBe(measureTar(members));
    execFileSync("sh", ["-c", `LC_ALL=C ${program} -xmof -`], { input: archive, cwd: directory });
    for (const { name, bytes } of files) expect(readFileSync(join(directory, name)).equals(bytes)).toBe(true);
    expect(readlinkSync(join(directory, "l".repeat(200)))).toBe(target);
  },
);

test("reads its own archive without changing any name", async () => {
  const names = ["é\nx", "back\\slash", " a ", `${"ü".repeat(100)}/${"n".repeat(200)}\nz`];
  const members = names.flatMap((name): TarMember[] => [
    file(name, Buffer.from(name)),
    { type: "link", name, target: name },
  ]);
  const found: string[][] = [];
  await parseTar(await buffer(streamTar(members)), ({ path, linkpath }, content) => {
    found.push([path, linkpath || String(content)]);
  });
  expect(found).toEqual(members.map(({ name }) => [name, name]));
});

test.each([2 ** 33 - 1, 2 ** 33, 2 ** 40 + 1])("tar reads a size of %i bytes", async (size) => {
  const header = await buffer(
    streamTar([{ type: "file", name: "large", content: { size, read: () => [] } }]),
  );
  expect(spawnSync("tar", ["-tvf", "-"], { input: header, encoding: "utf8" }).stdout).toContain(` ${size} `);
});
