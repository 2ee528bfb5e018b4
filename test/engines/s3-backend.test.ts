/** Tests that Conn3x and OpenTofu share the objects of an `s3` backend. `backends.test.ts` covers states with resources. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { createBucket } from "../../src/engine/state/backend/s3/bucket.ts";
import { parseS3Settings } from "../../src/engine/state/backend/s3/s3-settings.ts";
import { requestFailures } from "../../src/engine/state/state-backend.ts";
import { startAwsServer } from "../../src/engine/testing/aws-server.ts";
import { builtProgram as program } from "../support/program.ts";
import { findEngines } from "./engine.ts";
import { findTestProgram } from "./programs.ts";
import { type S3Server, s3Keys, startS3Server } from "./s3-server.ts";

const weed = findTestProgram("weed");
const engine = findEngines()[0];

describe.skipIf(weed === undefined || engine === undefined)("the s3 backend", { timeout: 180_000 }, () => {
  let server: S3Server;
  let cwd: string;
  beforeAll(async () => {
    server = await startS3Server(weed!);
  }, 120_000);
  afterAll(() => server?.close());
  beforeEach(() => {
    cwd = mkdtempSync(join(tmpdir(), "conn3x-s3-backend-"));
  });
  afterEach(() => rmSync(cwd, { recursive: true }));

  const options = () => ({
    cwd,
    env: { HOME: cwd, NO_COLOR: "1", TF_CLI_CONFIG_FILE: "/dev/null", CHECKPOINT_DISABLE: "1" },
  });
  const commands = { conn3x: [process.execPath, program.file], engine: [engine?.program ?? ""] };
  type Runner = keyof typeof commands;
  const attempt = (runner: Runner, ...args: readonly string[]) =>
    program.spawn(commands[runner][0]!, [...commands[runner].slice(1), ...args], options());
  async function run(runner: Runner, ...args: readonly string[]): Promise<string> {
    const { status, stdout, stderr } = await attempt(runner, ...args);
    expect({ status, stderr }, stdout).toEqual({ status: 0, stderr: "" });
    return stdout;
  }
  const apply = (runner: Runner, value: string) =>
    run(runner, "apply", "-auto-approve", `-var=value=${value}`);

  async function initBoth(block: string): Promise<void> {
    const output = 'variable "value" {\ndefault = ""\n}\noutput "value" {\nvalue = var.value\n}\n';
    writeFileSync(join(cwd, "main.tf"), `terraform {\nbackend "s3" {\n${block}\n}\n}\n${output}`);
    for (const runner of ["conn3x", "engine"] as const)
      await run(runner, "init", `-backend-config=secret_key=${s3Keys.secret_key}`);
  }

  test("shares a state that is encrypted with the customer's key", async () => {
    const key = Buffer.alloc(32, 250).toString("base64");
    await initBoth(`${(await server.createBucket()).block}\nencrypt = true\nsse_customer_key = "${key}"`);
    await apply("conn3x", "ours");
    expect(await run("engine", "output", "-raw", "value")).toBe("ours");
    await apply("engine", "theirs");
    expect(await run("conn3x", "output", "-raw", "value")).toContain("theirs");
    await run("conn3x", "plan", "-out=saved", "-var=value=planned");
    const saved = gunzipSync(readFileSync(join(cwd, "saved"))).toString();
    expect(saved).toContain("planned");
    for (const secret of [key, ...Object.values(s3Keys)]) expect(saved).not.toContain(secret);
  });

  test("excludes the other engine, which can release the lock of a killed run", async () => {
    const { block, settings } = await server.createBucket();
    await initBoth(block);
    const bucket = createBucket(parseS3Settings(settings, {}, () => {})!);
    for (const [holder, other] of [
      ["engine", "conn3x"],
      ["conn3x", "engine"],
    ] as const) {
      // The holder is killed while it waits for approval, which Conn3x requests only on a terminal.
      const terminal = `import pty, os, sys
pid, fd = pty.fork()
if pid == 0: os.execvp(sys.argv[1], sys.argv[1:])
seen = b""
while b"yes" not in seen: seen += os.read(fd, 4096)
os.kill(pid, 9)
os.waitpid(pid, 0)`;
      const killed = await program.spawn(
        "python3",
        ["-c", terminal, ...commands[holder], "apply"],
        options(),
      );
      expect(killed.stderr).toBe("");
      const lock = await bucket.get("site/terraform.tfstate.tflock", requestFailures.read);
      const { ID } = JSON.parse(String(lock!.body));
      const refused = await attempt(other, "plan");
      expect(refused.stderr).toContain("Error acquiring the state lock");
      expect(refused.stderr).toContain(ID);
      await run(other, "force-unlock", "-force", ID);
    }
    await apply("conn3x", "unlocked");
  });

  test("shares workspaces and their histories below a prefix", async () => {
    await initBoth(`${(await server.createBucket()).block}\nworkspace_key_prefix = "teams/web"`);
    await apply("conn3x", "default");
    await run("engine", "workspace", "new", "green");
    await run("conn3x", "workspace", "new", "blue");
    await apply("conn3x", "blue");
    await run("engine", "workspace", "select", "blue");
    expect(await run("engine", "output", "-raw", "value")).toBe("blue");
    await run("conn3x", "apply", "-auto-approve", `-engine=${engine!.program}`);
    rmSync(join(cwd, ".conn3x/history"), { recursive: true, force: true });
    expect((await run("conn3x", "history")).match(/succeeded/g)).toHaveLength(2);
    const list = async (runner: Runner) => (await run(runner, "workspace", "list")).match(/[\w.-]+/g);
    expect(await list("conn3x")).toEqual(["default", "blue", "green"]);
    await run("conn3x", "workspace", "delete", "green");
    expect(await list("engine")).toEqual(["default", "blue"]);
  });

  test.each([
    'encrypt = true\nkms_key_id = "alias/state"\nacl = "private"\nstate_tags = { team = "a b&c" }\nlock_tags = { kind = "lock" }',
    "encrypt = true\nskip_s3_checksum = true",
    'kms_key_id = "alias/unused"',
  ])("sends the same headers as the engine for %j", async (more) => {
    const recorder = await startAwsServer();
    try {
      await initBoth(
        `${(await server.createBucket()).block.replace(server.endpoint, recorder.url)}\n${more}`,
      );
      const recordWrites = async (runner: Runner) => {
        recorder.requests.length = 0;
        await apply(runner, runner);
        return [/tfstate\?/, /tflock\?/].map((pattern) => {
          const { headers } = recorder.requests.find(
            ({ method, path }) => method === "PUT" && pattern.test(path),
          )!;
          const shared = Object.entries(headers).filter(([name]) =>
            /^(?:x-amz-(?:server-side|acl|tagging)|if-|content-type)/.test(name),
          );
          return {
            ...Object.fromEntries(shared),
            checksums: Object.keys(headers).filter((name) => name.startsWith("x-amz-checksum-")),
          };
        });
      };
      expect(await recordWrites("conn3x")).toEqual(await recordWrites("engine"));
    } finally {
      await recorder.close();
    }
  });
});
