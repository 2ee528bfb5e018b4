/** Checks that `conn3x -engine` leaves no processes or locks behind when it is interrupted twice or killed. */
import { spawn } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { findEngines, withTitles } from "../../engines/engine.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { until } from "../../support/lab/run.ts";
import { cliFile, conn3x } from "../conn3x.ts";

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "conn3x-engines-"));
  mkdirSync(join(directory, "tmp"));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

/** Lists the processes whose working directory is the test directory: the CLI, the engine and their children. */
function listTestProcesses(): readonly string[] {
  return readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name))
    .flatMap((pid) => {
      try {
        if (!readlinkSync(`/proc/${pid}/cwd`).startsWith(directory)) return [];
        return [`${pid} ${readFileSync(`/proc/${pid}/cmdline`, "utf8").replaceAll("\0", " ")}`];
      } catch {
        return [];
      }
    });
}

interface ExitResult {
  readonly status: number | null;
  readonly output: string;
}

/** Starts an apply and sends each signal as soon as its condition is true. */
async function runInterruptedApply(
  engine: string,
  signals: readonly { readonly signal: NodeJS.Signals; readonly when: () => Promise<boolean> | boolean }[],
  ...options: readonly string[]
): Promise<ExitResult> {
  const child = spawn(
    process.execPath,
    [cliFile, "apply", "-auto-approve", `-engine=${engine}`, ...options],
    {
      cwd: directory,
      env: { ...process.env, TMPDIR: join(directory, "tmp") },
      stdio: ["ignore", "pipe", "pipe"],
    },
  );
  let output = "";
  for (const stream of [child.stdout, child.stderr])
    stream.on("data", (chunk) => {
      output += chunk;
    });
  const ended = new Promise<number | null>((resolve) => child.on("exit", resolve));
  for (const { signal, when } of signals) {
    await until(`time for ${signal}`, 30, async () => (await when()) || child.exitCode !== null);
    child.kill(signal);
    // Let the process react before the next signal is sent.
    await new Promise((resolve) => setTimeout(resolve, 500));
  }
  const status = await ended;
  return { status, output };
}

describeLab("conn3x -engine, interrupted", () => {
  const lab = labHosts(1);
  const web = (run: string) => `
circuit "web" {
  hosts = { one = "${lab.hosts[0]!.address}" }
  ssh {
    user             = "deploy"
    private_key_file = "${lab.lab.keyFile}"
    known_hosts_file = "${lab.lab.knownHostsFile}"
    agent            = false
    become           = true
  }
  step "first" {
    file {
      path    = "/srv/first"
      content = "first"
    }
  }
  step "slow" {
    command {
      run = "${run}"
    }
  }
}
`;
  const began = async () => (await lab.hosts[0]!.exec("test -e /run/began")).status === 0;
  const write = (text: string): void => writeFileSync(join(directory, "main.circuit.hcl"), text);
  const stored = (): readonly string[] =>
    JSON.parse(readFileSync(join(directory, "terraform.tfstate"), "utf8")).resources.map(
      ({ name }: { name: string }) => name,
    );
  const nothingLeft = async () => {
    await until("all processes have exited", 10, () => listTestProcesses().length === 0);
    expect(existsSync(join(directory, ".terraform.tfstate.lock.info"))).toBe(false);
  };

  describe.each(withTitles(findEngines()))("%s", (_, { program: engine }) => {
    beforeEach(() => lab.hosts[0]!.must("pkill -x sleep; rm -f /run/began /srv/first"));

    test("a second Ctrl-C aborts a slow step and saves the completed steps in the state", async () => {
      // The step outlasts the test's timeout, so the run must not wait for it.
      write(web("touch /run/began; sleep 300"));
      const { status, output } = await runInterruptedApply(engine, [
        { signal: "SIGINT", when: began },
        { signal: "SIGINT", when: () => true },
      ]);
      expect(status, output).toBe(1);
      expect(output).toContain("Closing all connections.");
      expect(stored()).toContain("web__first");
      await nothingLeft();
      expect(readdirSync(join(directory, "tmp"))).toEqual([]);
      write(web("true"));
      const rest = await conn3x(directory, "apply", "-auto-approve", `-engine=${engine}`);
      expect(rest.status, rest.output).toBe(0);
    });

    test("a second Ctrl-C also stops the processes of other providers", async () => {
      write(`
${web("true")}
resource "terraform_data" "slow" {
  provisioner "local-exec" {
    command = "touch began; trap '' INT; sleep 300; sleep 300"
  }
}
`);
      const { status, output } = await runInterruptedApply(engine, [
        { signal: "SIGINT", when: () => existsSync(join(directory, "began")) },
        { signal: "SIGINT", when: () => true },
      ]);
      expect(status, output).toBe(1);
      await until("all processes have exited", 10, () => listTestProcesses().length === 0);
    });

    test("the engine exits when conn3x is killed", async () => {
      write(web("touch /run/began; sleep 20"));
      await runInterruptedApply(engine, [{ signal: "SIGKILL", when: began }]);
      await until("all processes have exited", 30, () => listTestProcesses().length === 0);
      expect(readdirSync(join(directory, "tmp"))).toHaveLength(1);
      // The lock was released, so the next apply completes the remaining work.
      // The engine may not have saved the first step, in which case repeating the command needs a choice.
      write(web("true"));
      const rest = await runInterruptedApply(engine, [], "-replace=web/slow");
      expect(rest.status, rest.output).toBe(0);
      expect(readdirSync(join(directory, "tmp"))).toEqual([]);
    });
  });
});
