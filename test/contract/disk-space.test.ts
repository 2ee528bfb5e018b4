/** Tests the plan's check for disk space on a host whose file system is full. */
import { writeFileSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { createEmbeddedFixture } from "./embedded-fixture.ts";

test("requires space for a large file only if its content must be uploaded", async () => {
  const { host, directory, plan, remove } = await createEmbeddedFixture();
  onTestFinished(remove);
  const df = "#!/bin/sh\necho heading\necho '/dev/a 64 64 0 100% /'\n";
  writeFileSync(`${host.root}/bin/df`, df, { mode: 0o755 });
  const [source, path, content] = [`${directory}/large`, `${host.root}/large`, Buffer.alloc(2 << 20)];
  writeFileSync(source, content);
  const step = `step "a" {\nfile {\npath = "${path}"\nsource = "${source}"\nmode = "0640"\n}\n}`;
  await expect(plan(step)).rejects.toThrow("Not enough disk space");
  writeFileSync(path, content, { mode: 0o600 });
  expect((await plan(step)).diagnostics).toEqual([]);
});
