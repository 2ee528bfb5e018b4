/**
 * @module The configurations for the tests of `maintenance` blocks (rules C13, C16 and C17). Each step, handler and action
 * appends a line to a log on the host, which is the only source of the results.
 */
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect } from "vitest";
import { type DemoHost, startDemoHost } from "../../../src/host/demo/demo-host.ts";
import { startKillable } from "../../support/killable-run.ts";
import { reusedProgram as program } from "../../support/program.ts";
import type { Runner } from "../apply-with.ts";
import { type Engine, findEngines, withTitles } from "../engine.ts";
import { providerWorkspaces } from "../provider-workspaces.ts";

let server: DemoHost;

export const stopHost = () => server.close();

export const getPort = (): number => server.port;

export const inRoot = (name: string): string => join(server.root, name);

/** Returns a command that logs `HOST NAME`, and then fails or hangs if the test has created a file that asks for it. */
export const logged = (name: string, suffix = ""): string =>
  `cd ${server.root}; echo \${host.name} ${name}${suffix} >>log; if [ -e hang-${name} ]; then rm hang-${name}; sleep 2; fi; ! [ -e fail-${name} ] && ! [ -e fail-${name}-\${host.name} ]`;

export const command = (name: string, suffix = ""): string => `command { run = "${logged(name, suffix)}" }`;

interface Shop {
  readonly release?: number;
  readonly hosts?: readonly string[];
  /** The body of the `maintenance` block, or null to omit the block. */
  readonly maintenance?: string | null;
  /** More members of the circuit. */
  readonly more?: string;
}

export const actions = (drain = command("drain")): string => `
    before "mute" {\n${command("mute")}\n}
    before "drain" {\n${drain}\n}
    after "healthy" {\n${command("healthy")}\n}
    after "ready" {\n${command("ready")}\n}`;

export const circuit = (name: string, hosts: readonly string[], body: string): string => `
circuit "${name}" {
  hosts = { for name in ${JSON.stringify(hosts)} : name => { address = "127.0.0.1", port = ${server.port} } }
  ssh {
    user              = "${server.user}"
    password          = "secret"
    agent             = false
    host_key_checking = "off"
  }
  ${body}
}`;

export const shop = ({
  release = 1,
  hosts = ["web1"],
  maintenance = actions(),
  more = "",
}: Shop = {}): string =>
  circuit(
    "shop",
    hosts,
    `step "build" {
    command {
      run      = "${logged("build")}"
      triggers = { release = "${release}" }
    }
  }
  step "unit" {
    file {
      path    = "${server.root}/\${host.name}.unit"
      content = "${release}"
    }
    notify = [handler.restart]
  }
  handler "restart" {\n${command("restart")}\n}
  ${maintenance === null ? "" : `maintenance "balancer" {\n${maintenance}\n}`}
  ${more}`,
  );

/** Logs in with a key file instead of the password. Without a secret or a rollout, a login does not name its host. */
export function withKeyFile(text: string): string {
  writeFileSync(inRoot("key"), server.privateKey, { mode: 0o600 });
  return text.replaceAll('password          = "secret"', `private_key_file = "${inRoot("key")}"`);
}

export const change = ["mute", "drain", "build", "restart", "healthy", "ready"];
export const on = (host: string, names: readonly string[]) => names.map((name) => `${host} ${name}`);
export const web1 = (...names: readonly string[]) => on("web1", names);

/** Returns the lines that were logged since the last call. */
export function takeLog(): readonly string[] {
  const text = existsSync(inRoot("log")) ? readFileSync(inRoot("log"), "utf8") : "";
  rmSync(inRoot("log"), { force: true });
  return text.split("\n").filter(Boolean);
}

export const rollout = "rollout {\nbatch = 1\n}";
export const fleet = (hosts: readonly string[], release: number) =>
  circuit(
    "lb",
    ["lb1"],
    `step "members" {\ncommand {\nrun = "${logged("members")}"\ntriggers = { hosts = "${hosts}" }\n}\n}`,
  ) + shop({ hosts, release, more: `${rollout}\ndepends_on = [circuit.lb]` });

export const perRelease = (name: string, release: number, settings = "") =>
  `step "${name}" {\n${settings}\ncommand {\nrun = "${logged(name)}"\ntriggers = { release = "${release}" }\n}\n}`;
export const migration = (release: number) => perRelease("migrate", release, "run_once = true");
export const hosts = ["web1", "web2", "web3"];
export const twoMaintenances = (some: readonly string[]) => (release: number) =>
  circuit("base", some, `${rollout}\n${perRelease("base", release)}\nmaintenance "m" {\n${actions()}\n}`) +
  shop({ hosts: some, release, more: `${rollout}\ndepends_on = [circuit.base]` });

const engines = withTitles(findEngines());
const runners = [
  { title: "embedded engine", mode: "embedded", engine: engines[0]![1] } as const,
  ...engines.flatMap(([title, engine]) => [
    { title: `${title} with -engine`, mode: "driven", engine } as const,
    { title: `plain ${title}`, mode: "plain", engine } as const,
  ]),
];

export const selectRunners = (...modes: readonly Runner[]) =>
  runners.filter(({ mode }) => modes.includes(mode));

/** Starts a host for each test of the file, and returns a function that creates a project inside a test. */
export function useProjects() {
  beforeEach(async () => {
    server = await startDemoHost({ password: "secret" });
  });
  afterEach(stopHost);
  const open = providerWorkspaces();

  return ({ mode, engine }: { readonly mode: Runner; readonly engine: Engine }) => {
    const env: Record<string, string> = { TF_CLI_CONFIG_FILE: "/dev/null" };
    /** Declares a machine as gone in the later runs of Conn3x. */
    const forgetHost = (address: string): void => {
      env.CONN3X_FORGET_HOSTS = address;
    };
    const engineOption = mode === "driven" ? [`-engine=${engine.program}`] : [];
    const workspace = open(engine, {});
    const conn3x = async (...args: readonly string[]) => {
      const { status, stdout, stderr } = await program.run(args, { cwd: workspace.directory, env });
      return { status, output: (stdout + stderr).replace(/\s+/g, " ") };
    };
    async function run(status: number, ...args: readonly string[]): Promise<string> {
      const outcome =
        mode === "plain"
          ? await workspace
              .run([...args, "-no-color"])
              .then((one) => ({ ...one, output: one.stdout + one.stderr }))
          : await conn3x(...args, ...engineOption);
      expect(outcome.status, outcome.output).toBe(status);
      return outcome.output;
    }
    async function configure(text: string): Promise<void> {
      workspace.write("main.circuit.hcl", text);
      if (mode !== "plain") return;
      expect(await conn3x("compile")).toMatchObject({ status: 0 });
      if (text.includes("module ")) await run(0, "get");
    }
    /** Applies a configuration while the named commands fail, and returns the log of that run. */
    async function apply(text: string, ...failing: readonly string[]) {
      await configure(text);
      for (const name of failing) writeFileSync(inRoot(`fail-${name}`), "");
      const output = await run(failing.length === 0 ? 0 : 1, "apply", "-auto-approve");
      for (const name of failing) rmSync(inRoot(`fail-${name}`));
      return { log: takeLog(), output };
    }
    const logOf = async (text: string, ...failing: readonly string[]) => (await apply(text, ...failing)).log;
    const startApply = () =>
      startKillable(program.file, ["apply", "-auto-approve", ...engineOption], {
        cwd: workspace.directory,
        env: { ...env, PATH: process.env.PATH, HOME: tmpdir() },
      });
    return { workspace, conn3x, run, configure, apply, logOf, startApply, forgetHost };
  };
}
