/** @module Runs the commands of an engine under strace(1), and collects everything in which they could leave a secret. */
import { spawn } from "node:child_process";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, onTestFinished } from "vitest";
import { providerAddress } from "../../../provider/server/handshake.ts";
import { collectFiles, type Evidence } from "../../support/secret-traces.ts";
import { cliFile, providerFile } from "../conn3x.ts";

/** The options with which strace records every argument list, and every write together with the path of its file. */
export const traceOptions =
  "-f -qq -y -s 1000000 -e signal=none -e trace=execve,execveat,write,writev,pwrite64,pwritev";

/**
 * Returns the argument lists in a trace, and the writes to files. The latter include temporary files that no longer exist.
 *
 * @param isStore checks whether a file is meant to contain secrets
 */
export const filterTrace = (trace: string, isStore: (path: string) => boolean): string =>
  trace
    .split("\n")
    .filter((line) => {
      const path = /^\d+ +p?write\w*\(\d+<(\/[^>]*)>/.exec(line)?.[1];
      return path === undefined ? /^\d+ +execve/.test(line) : path !== "/dev/null" && !isStore(path);
    })
    .join("\n");

/** A way to apply a configuration. */
export interface EngineUse {
  /** The path of OpenTofu or Terraform, or `embedded`. */
  readonly program: string;
  /** Whether the program is run directly, and not through `conn3x -engine`. */
  readonly isDirect: boolean;
}

/** Prepares a configuration directory for traced commands. Call it inside a test. */
export function traceProject(directory: string, { program, isDirect }: EngineUse) {
  const evidence: Evidence = new Map();
  const trace = `${directory}.trace`;
  onTestFinished(() => rmSync(trace, { force: true }));
  const home = join(directory, ".home");
  mkdirSync(home);
  const override = `"${providerAddress}" = "${dirname(providerFile)}"`;
  writeFileSync(join(home, "tfrc"), `provider_installation {\ndev_overrides {\n${override}\n}\n}\n`);
  const environment = {
    ...process.env,
    HOME: home,
    TF_CLI_CONFIG_FILE: isDirect ? join(home, "tfrc") : "/dev/null",
    TF_LOG: "trace",
    TF_LOG_PATH: join(home, "engine.log"),
    CHECKPOINT_DISABLE: "1",
  };

  async function runTraced(command: readonly string[], variables: NodeJS.ProcessEnv): Promise<void> {
    const child = spawn("strace", ["--seccomp-bpf", ...traceOptions.split(" "), "-o", trace, ...command], {
      cwd: directory,
      env: { ...environment, ...variables },
      stdio: ["ignore", "pipe", "pipe"],
    });
    const chunks: Buffer[] = [];
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk) => chunks.push(chunk));
    const status = await new Promise((resolve, reject) => child.on("error", reject).on("close", resolve));
    const [label, output] = [
      `${evidence.size}: ${command.slice(1).join(" ")}`,
      Buffer.concat(chunks).toString(),
    ];
    expect(status, `${label}\n${output.slice(-4000)}`).toBe(0);
    evidence.set(`the output of ${label}`, output);
    evidence.set(
      `the trace of ${label}`,
      filterTrace(readFileSync(trace, "latin1"), () => false),
    );
    collectFiles(evidence, directory, label);
    rmSync(environment.TF_LOG_PATH, { force: true });
  }

  const runConn3x = (args: readonly string[], variables: NodeJS.ProcessEnv) =>
    runTraced([process.execPath, cliFile, ...args], variables);
  return {
    evidence,
    compile: () => runConn3x(["compile"], {}),
    /** Runs a command of the engine with all of its logs enabled, and asserts that it succeeds. */
    run(commandLine: string, variables: NodeJS.ProcessEnv): Promise<void> {
      const [name = "", ...options] = commandLine.split(" ");
      if (isDirect) return runTraced([program, name, "-no-color", ...options], variables);
      const logs = name === "show" ? [] : ["-v", `-log=logs-${evidence.size}`];
      return runConn3x([name, `-engine=${program}`, ...logs, ...options], variables);
    },
  };
}
