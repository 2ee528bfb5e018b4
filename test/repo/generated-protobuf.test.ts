import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "vitest";

test("the generated protobuf messages are up to date with their .proto files", () => {
  const script = join(import.meta.dirname, "../../scripts/protobuf.mjs");
  const { status, stderr } = spawnSync(process.execPath, [script, "--check"], { encoding: "utf8" });
  expect(status, stderr).toBe(0);
}, 60_000);
