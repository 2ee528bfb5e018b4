import { randomBytes } from "node:crypto";
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { beforeEach, expect, onTestFinished } from "vitest";
import { type Engine, findEngines } from "../../engines/engine.ts";
import { createMirror, openWorkspace } from "../../engines/workspace.ts";
import { labHosts, type ReservedHosts } from "../../support/lab/for-tests.ts";
import type { LabHost } from "../../support/lab/host.ts";
import type { Lab } from "../../support/lab/lab.ts";
import { conn3x, conn3xWithEnvironment, providerFile } from "../conn3x.ts";

const dist = join(import.meta.dirname, "../../../dist");

/** One way to run a configuration. Without an engine, the embedded engine runs it. */
export interface Runner {
  readonly title: string;
  readonly engine?: Engine;
  /** Whether the engine runs directly, instead of through `conn3x -engine`. */
  readonly isPlain?: boolean;
  /** Whether the steps are in a module, where they receive their login as one object. */
  readonly usesModule?: boolean;
}

/** `plain` and `module` run an external engine directly, and `cli` runs it through `conn3x -engine`. */
export type RunnerMode = "embedded" | "plain" | "module" | "cli";

/** Lists the runners of the given modes for each installed engine. */
export function listRunners(...modes: readonly RunnerMode[]): readonly Runner[] {
  const engines = findEngines();
  const runners: Record<RunnerMode, readonly Runner[]> = {
    embedded: [{ title: "the embedded engine" }],
    plain: engines.map((engine) => ({ title: `plain ${engine.name}`, engine, isPlain: true })),
    module: engines.map((engine) => ({
      title: `plain ${engine.name} with a module`,
      engine,
      isPlain: true,
      usesModule: true,
    })),
    cli: engines.map((engine) => ({ title: `conn3x -engine=${engine.name}`, engine })),
  };
  return modes.flatMap((mode) => runners[mode]);
}

/** Reserves hosts like {@link labHosts}, and resets them between the tests. */
export function labHostsPerTest<const Count extends number>(count: Count): ReservedHosts<Count> {
  const lab = labHosts(count);
  let isUsed = false;
  beforeEach(async () => {
    if (isUsed) await Promise.all(lab.hosts.map((host) => host.reset()));
    isUsed = true;
  });
  return lab;
}

export interface RunOutcome {
  readonly status: number;
  /** Both output streams, with each run of white space replaced by one space. */
  readonly output: string;
}

export interface Project {
  readonly directory: string;
  /** Writes the circuit `web` with the given arguments and the standard steps, and compiles it for a plain engine. */
  configure(circuitArguments: string, options?: { steps?: string; resources?: string }): Promise<void>;
  /** Initialises the backend. */
  init(): Promise<void>;
  run(args: readonly string[], environment?: NodeJS.ProcessEnv): Promise<RunOutcome>;
  plan(environment?: NodeJS.ProcessEnv): Promise<RunOutcome>;
  /** Applies once, and requires that the apply succeeds and that the next plan is empty. */
  converge(): Promise<RunOutcome>;
}

/** The steps that every scenario applies. The command and the handler record each of their runs on the host. */
export const standardSteps = `
  step "directory" {
    directory { path = "/srv/app" }
  }
  step "account" {
    user { name = "app" }
    on_remove = "delete"
  }
  step "config" {
    file {
      path    = "/srv/app/config"
      content = "workers = 4\\n"
      mode    = "644"
    }
    notify = [handler.reload]
  }
  step "migrate" {
    command { run = "echo migrated >>/srv/log" }
  }
  handler "reload" {
    command { run = "test -f /srv/app/config && echo reloaded >>/srv/log" }
  }
`;

/** The standard steps without the account. */
export const stepsWithoutAccount = standardSteps.replace(/step "account" \{.*?\n {2}\}/s, "");

/** Creates an empty project, which is deleted when the current test ends. */
export function createProject({ engine, isPlain, usesModule }: Runner): Project {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-changing-hosts-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const run: Project["run"] = async (args, environment) => {
    if (engine === undefined || !isPlain)
      return runConn3x(directory, [...args, ...(engine ? [`-engine=${engine.program}`] : [])], environment);
    const provider = { directory: join(dist, "provider") };
    const workspace = openWorkspace({
      engine,
      directory,
      files: {},
      provider,
      environment: environment ?? {},
    });
    const { status, stdout, stderr } = await workspace.run(
      args[0] === "state" ? args : args.toSpliced(1, 0, "-no-color"),
    );
    return { status, output: (stdout + stderr).replace(/\s+/g, " ") };
  };
  const plan: Project["plan"] = (environment) => run(["plan", "-detailed-exitcode"], environment);
  return {
    directory,
    run,
    plan,
    async init() {
      if (engine === undefined || !isPlain) return expect(await run(["init"])).toMatchObject({ status: 0 });
      // Terraform's `init` installs the provider even if it has a development override.
      const provider = { mirror: createMirror(join(directory, "mirror"), providerFile) };
      const { status, stderr } = await openWorkspace({ engine, directory, files: {}, provider }).run([
        "init",
      ]);
      expect(status, stderr).toBe(0);
    },
    async configure(circuitArguments, { steps = standardSteps, resources = "" } = {}) {
      if (usesModule) {
        mkdirSync(join(directory, "app"), { recursive: true });
        writeFileSync(join(directory, "app/app.circuit.hcl"), `circuit "web" {\n${steps}}\n`);
      }
      const body = usesModule ? 'module "app" { source = "./app" }\n' : steps;
      writeFileSync(join(directory, "main.circuit.hcl"), `circuit "web" {\n${circuitArguments}\n${body}}\n`);
      writeFileSync(join(directory, "resources.tf"), resources);
      if (isPlain) expect(await runConn3x(directory, ["compile"])).toMatchObject({ status: 0 });
      if (isPlain && usesModule) expect(await run(["get"])).toMatchObject({ status: 0 });
    },
    async converge() {
      const applied = await run(["apply", "-auto-approve"]);
      expect(applied.status, applied.output).toBe(0);
      // Conn3x reports an unread host with the exit status 3, but a plain engine would only warn.
      const next = await plan(isPlain ? { CONN3X_STRICT_REFRESH: "true" } : undefined);
      expect(next.status, next.output).toBe(0);
      return applied;
    },
  };
}

async function runConn3x(
  directory: string,
  args: readonly string[],
  environment?: NodeJS.ProcessEnv,
): Promise<RunOutcome> {
  const { status, output } = await (environment
    ? conn3xWithEnvironment(directory, args, environment)
    : conn3x(directory, ...args));
  return { status, output: output.replace(/\s+/g, " ") };
}

/** Reinstalls a host at the same address. It receives a new machine ID and keeps its host key. */
export async function reinstall(host: LabHost): Promise<void> {
  await host.reset();
  await host.must(`rm /etc/machine-id && echo ${randomBytes(16).toString("hex")} >/etc/machine-id`);
}

/**
 * Returns a resource that stands for a cloud machine. Its `output` is the address, and it is replaced if the image
 * changes. Any image but the first waits for {@link replaceDuringApply}.
 */
export const machineResource = (image: number, address: string): string => `
resource "terraform_data" "machine" {
  input            = "${address}"
  triggers_replace = ${image}
  provisioner "local-exec" {
    command = "${image === 1 ? "true" : "touch requested; until test -e replaced; do sleep 0.1; done"}"
  }
}
`;

/** Runs `replace` at the moment at which an apply creates {@link machineResource} again. */
export async function replaceDuringApply<T>(
  { directory }: Project,
  apply: Promise<T>,
  replace: () => Promise<void>,
): Promise<T> {
  let hasEnded = false;
  const end = () => (hasEnded = true);
  apply.then(end, end);
  while (!hasEnded && !existsSync(join(directory, "requested"))) await sleep(50);
  if (!hasEnded) await replace().finally(() => writeFileSync(join(directory, "replaced"), ""));
  return apply;
}

/** Renders the `ssh` block of a circuit. */
export const renderLogin = (lab: Lab, { user = "deploy", key = lab.keyFile } = {}) => `
  ssh {
    user             = "${user}"
    private_key_file = "${key}"
    known_hosts_file = "${lab.knownHostsFile}"
    agent            = false
    become           = true
    connect_timeout  = 5
  }`;

/** Renders a `hosts` argument with the single host `web`. */
export const renderHost = ({ address }: LabHost, more = "") =>
  `hosts = { web = { address = "${address}"${more} } }`;

/** Renders the `hosts` argument and the `ssh` block of a circuit, followed by further arguments. */
export function renderCircuit(lab: Lab, hosts: Readonly<Record<string, LabHost>>, more = ""): string {
  const entries = Object.entries(hosts).map(([name, { address }]) => `${name} = "${address}"`);
  return `hosts = { ${entries.join(", ")} }${renderLogin(lab)}\n${more}`;
}

/** Reads the configuration file, the account and the recorded runs of the command and the handler. */
export const inspect = async (host: LabHost) =>
  (await host.exec("cat /srv/app/config; id -un app; cat /srv/log")).stdout;

/** The result of {@link inspect} after the standard steps have been applied once. */
export const configured = "workers = 4\napp\nmigrated\nreloaded\n";
