/** Tests that the `ssh` block of the provider is the login of every circuit, procedure and command that sets none. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { startDemoHost } from "../../../src/host/demo/demo-host.ts";
import { reusedProgram as program } from "../../support/program.ts";

test("uses one login for circuits, their targets, procedures and removed hosts", {
  timeout: 300_000,
}, async () => {
  const server = await startDemoHost({ password: "secret" });
  const cwd = mkdtempSync(join(tmpdir(), "conn3x-login-"));
  onTestFinished(async () => {
    await server.close();
    rmSync(cwd, { recursive: true });
  });
  const log = join(server.root, "log");
  const write = (hosts: string) =>
    writeFileSync(
      join(cwd, "main.circuit.hcl"),
      `provider "conn3x" {
        ssh {
          port              = ${server.port}
          user              = "${server.user}"
          password          = "secret"
          agent             = false
          host_key_checking = "off"
        }
      }
      circuit "lb" { hosts = { lb1 = "127.0.0.1" } }
      circuit "web" {
        hosts = ${hosts}
        step "member" {
          run_on = ["lb1"]
          line {
            path   = "${log}"
            line   = host.name
          }
        }
        step "read" {
          query { run = "true" }
        }
      }
      procedure "p" {
        hosts = { web1 = "127.0.0.1" }
        step "log" {
          command { run = "echo procedure >>${log}" }
        }
      }\n`,
    );
  const run = async (...args: readonly string[]) => {
    const { status, stdout, stderr } = await program.run(args, { cwd });
    expect(status, stdout + stderr).toBe(0);
  };
  writeFileSync(log, "");
  write('{ web1 = "127.0.0.1" }');
  await run("hosts", "-check");
  await run("apply", "-auto-approve");
  await run("procedure", "p", "-auto-approve");
  await run("run", "--", `echo run >>${log}`);
  // The command runs on both web1 and lb1.
  expect(readFileSync(log, "utf8")).toBe("web1\nprocedure\nrun\nrun\n");
  write("{}");
  await run("apply", "-auto-approve");
  expect(readFileSync(log, "utf8")).toBe("procedure\nrun\nrun\n");
});
