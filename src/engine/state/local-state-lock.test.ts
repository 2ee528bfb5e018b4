import {
  closeSync,
  fstatSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { hostname, tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, onTestFinished, test } from "vitest";
import { lockPath } from "../../platform/files/state-paths.ts";
import { fileBackend } from "./file-backend.ts";

let folder: string;
let path: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "conn3x-lock-"));
  path = join(folder, "terraform.tfstate");
});
afterEach(() => rmSync(folder, { recursive: true }));

const terms = { operation: "OperationTypeApply", timeout: 0 };

/** Opens the state file like an OpenTofu process that waits for the lock. */
function openAsWaiter(): number {
  const descriptor = openSync(path, "r+");
  onTestFinished(() => closeSync(descriptor));
  return descriptor;
}

test("keeps the inode and the lock across writes", async () => {
  const backend = fileBackend(path);
  const { lock } = await backend.lock(terms);
  const waiter = openAsWaiter();
  for (const text of ["a long state", "short"]) await backend.write(backend.encode([text]));
  rmSync(lockPath(path));
  expect((await fileBackend(path).lock(terms)).problem?.detail).toContain("The process is still running.");
  await lock!.release();
  expect(fstatSync(waiter).ino).toBe(statSync(path).ino);
  expect(readFileSync(waiter, "utf8")).toBe("short");
  expect(readdirSync(folder)).toEqual(["terraform.tfstate"]);
});

test("removes an unused state file, and invalidates it for a process that is waiting", async () => {
  writeFileSync(`${path}.backup`, "{}");
  const backend = fileBackend(path);
  const { lock } = await backend.lock(terms);
  expect(await backend.read()).toEqual({ content: undefined });
  const waiter = openAsWaiter();
  await lock!.release();
  expect(readdirSync(folder)).toEqual(["terraform.tfstate.backup"]);
  expect(() => JSON.parse(readFileSync(waiter, "utf8"))).toThrow(/Conn3x/);
});

test.each([
  ["takes over", "this machine", hostname(), undefined],
  ["respects", "another machine", "elsewhere", "state-locked"],
])("%s a lock file that OpenTofu left on %s", async (_verb, _where, machine, code) => {
  writeFileSync(lockPath(path), JSON.stringify({ ID: "1", Who: `user@${machine}`, Version: "1.12.6" }));
  const { lock, problem } = await fileBackend(path).lock(terms);
  await lock?.release();
  expect(problem?.code).toBe(code);
});
