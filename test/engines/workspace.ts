/** @module Runs a real engine with the Conn3x provider in a temporary configuration directory. */
import { spawn } from "node:child_process";
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import manifest from "../../package.json" with { type: "json" };
import { providerAddress } from "../../provider/server/handshake.ts";
import type { ProviderRegistry } from "../support/registry/provider-registry.ts";
import type { Engine } from "./engine.ts";
import type { PlanJson, StateJson } from "./json.ts";

export interface WorkspaceOptions {
  readonly engine: Engine;
  /** The contents of the initial files, by file name. */
  readonly files: Readonly<Record<string, string>>;
  /**
   * The source of the provider: a directory that contains `terraform-provider-conn3x`, a mirror or a registry (which
   * require `init`), or the value of `TF_REATTACH_PROVIDERS`.
   */
  readonly provider:
    | { readonly directory: string }
    | { readonly mirror: string }
    | { readonly registry: ProviderRegistry }
    | { readonly reattach: string };
  readonly environment?: NodeJS.ProcessEnv;
  /** An existing directory to use, which is never removed. By default, a temporary directory is created. */
  readonly directory?: string;
}

export interface RunResult {
  readonly status: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface PlanResult extends RunResult {
  /** The plan in JSON format. It is absent if planning failed. */
  readonly plan?: PlanJson;
}

export interface Workspace {
  readonly directory: string;
  /** Creates or overwrites a file in the workspace. */
  write(name: string, text: string): void;
  /**
   * Runs an engine command, and kills it after `limit` milliseconds. A non-zero exit status does not reject the
   * promise.
   */
  run(args: readonly string[], limit?: number): Promise<RunResult>;
  /** Starts a command without waiting for it. */
  start(
    args: readonly string[],
    limit?: number,
  ): { readonly pid: number; readonly result: Promise<RunResult> };
  /** Creates a plan and reads it as JSON. Exit status 2 means that the plan has changes. */
  plan(...args: readonly string[]): Promise<PlanResult>;
  /** Applies without a prompt. Pass `tfplan` to apply the plan that {@link Workspace.plan} saved. */
  apply(...args: readonly string[]): Promise<RunResult>;
  destroy(...args: readonly string[]): Promise<RunResult>;
  /** Reads the state as JSON. Throws if `show` fails. */
  state(): Promise<StateJson>;
  remove(): void;
}

/** The default timeout of a command in milliseconds. */
const defaultTimeout = 180_000;

/** Opens a workspace, and writes the given files and the engine's CLI configuration to its directory. */
export function openWorkspace(options: WorkspaceOptions): Workspace {
  const directory = options.directory ?? mkdtempSync(join(tmpdir(), "conn3x-engine-"));
  const write = (name: string, text: string): void => {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), text);
  };
  for (const [name, text] of Object.entries(options.files)) write(name, text);
  write("engine.tfrc", cliConfiguration(options));
  const environment = engineEnvironment(options, join(directory, "engine.tfrc"));

  const start = (args: readonly string[], limit = defaultTimeout) => {
    const child = spawn(options.engine.program, args, {
      cwd: directory,
      env: environment,
      stdio: ["ignore", "pipe", "pipe"],
    });
    let stdout = "";
    let stderr = "";
    child.stdout.setEncoding("utf8").on("data", (chunk) => {
      stdout += chunk;
    });
    child.stderr.setEncoding("utf8").on("data", (chunk) => {
      stderr += chunk;
    });
    const timer = setTimeout(() => {
      stderr += `\nkilled after ${limit} ms: ${args.join(" ")}\n`;
      child.kill("SIGKILL");
    }, limit);
    const result = new Promise<RunResult>((resolve, reject) => {
      child.on("error", reject);
      child.on("close", (status) => {
        clearTimeout(timer);
        resolve({ status: status ?? -1, stdout, stderr });
      });
    });
    return { pid: child.pid ?? -1, result };
  };
  const run = (args: readonly string[], limit?: number) => start(args, limit).result;
  const showJson = async <T>(...file: readonly string[]): Promise<T> => {
    const shown = await run(["show", "-json", ...file]);
    if (shown.status !== 0) throw new Error(`show failed:\n${shown.stdout}${shown.stderr}`);
    return JSON.parse(shown.stdout) as T;
  };

  return {
    directory,
    write,
    run,
    start,
    async plan(...args) {
      const planned = await run(["plan", "-out=tfplan", "-detailed-exitcode", "-no-color", ...args]);
      if (planned.status !== 0 && planned.status !== 2) return planned;
      return { ...planned, plan: await showJson<PlanJson>("tfplan") };
    },
    apply: (...args) => run(["apply", "-auto-approve", "-no-color", ...args]),
    destroy: (...args) => run(["destroy", "-auto-approve", "-no-color", ...args]),
    state: () => showJson<StateJson>(),
    remove: () => {
      if (options.directory === undefined) rmSync(directory, { recursive: true, force: true });
    },
  };
}

/**
 * Returns a CLI configuration that installs the provider offline. A development override also avoids `init` and the
 * lock file.
 */
function cliConfiguration({ provider }: WorkspaceOptions): string {
  if ("reattach" in provider) return "";
  if ("registry" in provider)
    return ["registry.opentofu.org", "registry.terraform.io"].map(provider.registry.impersonate).join("");
  if ("mirror" in provider) {
    const mirror = `filesystem_mirror {\n    path = ${JSON.stringify(provider.mirror)}\n  }`;
    return `provider_installation {\n  ${mirror}\n}\n`;
  }
  const override = `${JSON.stringify(providerAddress)} = ${JSON.stringify(provider.directory)}`;
  return `provider_installation {\n  dev_overrides {\n    ${override}\n  }\n}\n`;
}

/**
 * Creates a filesystem mirror that contains `program` as the provider.
 *
 * @param directory the mirror's directory, which is created if necessary
 * @returns `directory`
 */
export function createMirror(directory: string, program: string): string {
  const architecture = process.arch === "x64" ? "amd64" : process.arch;
  const place = join(directory, providerAddress, manifest.version, `linux_${architecture}`);
  mkdirSync(place, { recursive: true });
  copyFileSync(program, join(place, `terraform-provider-conn3x_v${manifest.version}`));
  return directory;
}

/** Returns the engine's environment, without the user's own `TF_*` variables. */
function engineEnvironment({ provider, environment }: WorkspaceOptions, cliFile: string): NodeJS.ProcessEnv {
  const own = Object.entries(process.env).filter(([name]) => !name.startsWith("TF_"));
  return {
    ...Object.fromEntries(own),
    TF_CLI_CONFIG_FILE: cliFile,
    TF_INPUT: "0",
    CHECKPOINT_DISABLE: "1",
    ...("reattach" in provider ? { TF_REATTACH_PROVIDERS: provider.reattach } : {}),
    ...("registry" in provider ? provider.registry.environment : {}),
    ...environment,
  };
}
