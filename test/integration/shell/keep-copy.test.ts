/** Runs the scripts that copy a file before they destroy it in each shell, and with the programs of BusyBox. */
import { execFileSync, spawnSync } from "node:child_process";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { type CopyReport, collectCopyReports } from "../../../src/host/shell/copies/copy-reports.ts";
import { buildCopyPrelude, type CopyRequest } from "../../../src/host/shell/copies/copy-request.ts";
import { keepPrintedCopy } from "../../../src/host/shell/copies/keep-copy.ts";
import { putScript } from "../../../src/host/shell/put-file-script.ts";
import { lines, raw, type Script } from "../../../src/host/shell/script.ts";
import { removeFileAt } from "../../../src/resources/framework/paths/remove-file.ts";
import { computeSha256 } from "../../../src/values/sha256.ts";

let root: string;
beforeEach(() => {
  root = fs.realpathSync(fs.mkdtempSync(`${tmpdir()}/copies-`));
  fs.chmodSync(root, 0o755);
});
afterEach(() => fs.rmSync(root, { recursive: true, force: true }));

const shells = ["dash", "bash", "busybox"].filter(
  (name) => spawnSync("sh", ["-c", `command -v ${name}`]).status === 0,
);
const limits = { maxAgeMinutes: 60, maxBytes: 20 };
const put = (path: string) =>
  putScript({ path, follow: false, content: Buffer.from("new") }, raw("printf new"), "0123abcd");

describe.each(shells)("with %s", (shell) => {
  async function run(body: Script, request: Partial<CopyRequest> = {}) {
    const env = { PATH: process.env.PATH, CONN3X_DEMO_ROOT: root };
    if (shell === "busybox") {
      env.PATH = fs.mkdtempSync(`${root}/bin-`);
      execFileSync("sh", ["-c", `"$(command -v busybox)" --install -s ${env.PATH}`]);
    }
    const prelude = buildCopyPrelude(
      { reason: "update", step: "a", secrets: undefined, limits, ...request },
      "t",
    );
    const input = lines([prelude, body]).text;
    const reports = new Map<string, CopyReport[]>();
    const program = shell === "busybox" ? `${env.PATH}/sh` : shell;
    const { status, stderr } = await collectCopyReports(input, reports, async () =>
      spawnSync(program, { input, env }),
    );
    expect(String(stderr)).toBe("");
    const found = reports.get("t") ?? [];
    const copies = found
      .filter(({ outcome }) => outcome === "copied")
      .map(({ directory, id }) => `${directory}/${id}`);
    return { status, found, copies, contents: copies.map((copy) => fs.readFileSync(copy, "utf8")) };
  }

  test("copies and describes a file with an awkward name before it is overwritten", async () => {
    const path = `${root}/-it's a\nfile *`;
    fs.writeFileSync(path, "old", { mode: 0o644 });
    const { status, found, copies, contents } = await run(put(path));
    expect({ status, found, contents }).toMatchObject({ status: 0, found: [{ path }], contents: ["old"] });
    expect(fs.readFileSync(`${copies[0]}.info`, "utf8")).toContain(`private: no\nstep: a\npath: ${path}\n`);
    expect((await run(put(path))).found).toEqual([]);
  });

  test("evicts an older copy, and stops an adoption that does not fit", async () => {
    const path = `${root}/file`;
    const remove = (size: number, reason: CopyRequest["reason"]) => {
      fs.writeFileSync(path, "x".repeat(size));
      return run(removeFileAt(path, { follow: false }), { reason });
    };
    const { copies } = await remove(15, "removal");
    expect(await remove(15, "adoption")).toMatchObject({ status: 0, found: [{ outcome: "copied" }] });
    expect(fs.existsSync(copies[0]!)).toBe(false);
    expect(await remove(6, "adoption")).toMatchObject({ status: 1, found: [{ outcome: "limit" }] });
    expect(fs.existsSync(path)).toBe(true);
    expect(await remove(6, "removal")).toMatchObject({ status: 0, found: [{ outcome: "limit" }] });
    expect(fs.existsSync(path)).toBe(false);
  });

  test("copies only the listed files whose hash has changed", async () => {
    const names = ["same", "changed", "missing"];
    for (const name of names.slice(0, 2)) fs.writeFileSync(`${root}/${name}`, name);
    const unlessIntact = new Map(
      names.map((name) => [`${root}/${name}`, computeSha256(Buffer.from("same"))]),
    );
    expect((await run(raw(":"), { unlessIntact })).contents).toEqual(["changed"]);
  });

  test("copies content that a program prints", async () => {
    const { found, contents } = await run(keepPrintedCopy("/crontab", raw("printf job")));
    expect({ found, contents }).toMatchObject({ found: [{ path: "/crontab" }], contents: ["job"] });
    expect(fs.readdirSync(`${root}/conn3x-copies`)).toHaveLength(3);
  });

  test("does not follow a link at the path", async () => {
    fs.writeFileSync(`${root}/target`, "secret");
    fs.symlinkSync("target", `${root}/link`);
    expect(await run(put(`${root}/link`))).toMatchObject({ status: 0, found: [] });
  });
});
