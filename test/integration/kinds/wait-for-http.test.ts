import { spawn, spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { buildHttpCheckScript, noHttpClientStatus } from "../../../src/resources/control/wait_for/http.ts";

let server: Server;
let base: string;
let root: string;
const paths: string[] = [];
beforeAll(async () => {
  root = mkdtempSync(join(tmpdir(), "conn3x-http-"));
  server = createServer((request, response) => {
    paths.push(request.url!);
    const status = Number(request.url!.slice(1, 4));
    response.writeHead(status, status === 302 ? { location: "/200" } : {}).end("body");
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  base = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
});
afterAll(() => {
  server.close();
  rmSync(root, { recursive: true, force: true });
});

const findTool = (tool: string) =>
  spawnSync("sh", ["-c", `command -v ${tool}`], { encoding: "utf8" }).stdout.trim();

/** Returns a directory for PATH that contains no HTTP client other than the given one. */
function createPathWithClient(client: string, program: string, ...args: readonly string[]): string {
  const path = mkdtempSync(join(root, "bin-"));
  for (const tool of ["sh", "sed", "head", "grep", "tail"]) symlinkSync(findTool(tool), join(path, tool));
  if (client !== "")
    writeFileSync(
      join(path, client),
      `#!/bin/sh\necho "$@" >>"${path}/arguments"\nexec ${program} ${args.join(" ")} "$@"\n`,
      { mode: 0o755 },
    );
  return path;
}
const runHttpCheck = (path: string, url: string, statuses: readonly number[], wanted: boolean) =>
  new Promise<{ status: number | null; said: string }>((resolve) => {
    const child = spawn("/bin/sh", [], { env: { PATH: path } });
    let said = "";
    child.stderr.on("data", (chunk) => {
      said += chunk;
    });
    child.on("close", (status) => resolve({ status, said }));
    child.stdin.end(buildHttpCheckScript(url, statuses, wanted).text);
  });

const clients = [
  ["curl", findTool("curl")],
  ["wget", findTool("wget")],
  ["wget", findTool("busybox"), "wget"],
].filter(([, program]) => program !== "" && existsSync(program!)) as [string, string, ...string[]][];

describe.each(clients)("with %s from %s", (client, program, ...args) => {
  test("distinguishes an expected status, an unexpected status and no response", async () => {
    const path = createPathWithClient(client, program, ...args);
    expect(await runHttpCheck(path, `${base}/200`, [200], true)).toEqual({ status: 0, said: "" });
    expect((await runHttpCheck(path, `${base}/200`, [200], false)).status).toBe(1);
    const missing = await runHttpCheck(path, `${base}/404`, [200, 204], true);
    expect(missing).toMatchObject({ status: 1, said: expect.stringContaining("404") });
    expect((await runHttpCheck(path, `${base}/404`, [200, 404], true)).status).toBe(0);
    const closed = await runHttpCheck(path, "http://127.0.0.1:9/", [200], true);
    expect(closed).toEqual({
      status: 1,
      said: expect.stringMatching(/^the server did not respond: .*(connect|refused)/is),
    });
    expect(closed.said).not.toContain("000");
    expect(missing.said).toBe("the server returned HTTP status 404\n");
    expect((await runHttpCheck(path, "http://127.0.0.1:9/", [200], false)).status).toBe(0);
  });

  test("sends brackets and braces in the URL literally", async () => {
    const path = createPathWithClient(client, program, ...args);
    expect((await runHttpCheck(path, `${base}/200?f[]=1&{a,b}`, [200], true)).status).toBe(0);
    expect(decodeURI(paths.at(-1)!)).toBe("/200?f[]=1&{a,b}");
  });

  test("keeps the URL out of messages, and out of process arguments except with busybox", async () => {
    const path = createPathWithClient(client, program, ...args);
    const { status, said } = await runHttpCheck(
      path,
      "http://user:s3cr3t@127.0.0.1:9/?t=s3cr3t",
      [200],
      true,
    );
    expect(status).toBe(1);
    expect(said).not.toContain("s3cr3t");
    if (args.length === 0) expect(readFileSync(join(path, "arguments"), "utf8")).not.toContain("s3cr3t");
  });

  test.skipIf(args[0] === "wget")("does not follow redirects", async () => {
    const path = createPathWithClient(client, program, ...args);
    expect((await runHttpCheck(path, `${base}/302`, [302], true)).status).toBe(0);
    expect(await runHttpCheck(path, `${base}/302`, [200], true)).toMatchObject({
      status: 1,
      said: expect.stringContaining("302"),
    });
  });
});

test("suggests http_from if the host has no HTTP client", async () => {
  expect(await runHttpCheck(createPathWithClient("", ""), `${base}/200`, [200], true)).toMatchObject({
    status: noHttpClientStatus,
    said: expect.stringContaining('http_from = "controller"'),
  });
});
