/**
 * @module Runs a guided demo of the main commands against a temporary host. The demo runs the real commands and shows
 * their actual output.
 */
import { readFile, realpath, stat } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Colors } from "picocolors/types";
import { type DemoHost, startDemoHost } from "../../host/demo/demo-host.ts";
import { createSessionPool, resolveLogin } from "../../host/ssh/index.ts";
import { mkdtempSync, rm, rmSync, writeFile } from "../../platform/files/write.ts";
import { circuitText, configPath, files, templateText } from "./sample-configuration.ts";

/** The terminal output and command runner that the demo uses. */
export interface DemoTerminalAndRunner {
  out(text: string): void;
  readonly colors: Colors;
  /** A signal that is aborted when standard output is closed. */
  readonly lost: AbortSignal;
  /** Runs a `conn3x` command in the current directory and returns its exit code. */
  conn3x(args: readonly string[]): Promise<number>;
}

/** An error that stops the demo because it was interrupted or a section had an unexpected result. */
class DemoError extends Error {
  override readonly name = "DemoError";
}

const signals = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/** Avoids a private temporary directory, such as that of macOS, because a plan hides the content of the files in it. */
const findPublicTemporaryDirectory = async (): Promise<string> =>
  ((await stat(tmpdir())).mode & 0o011) === 0 ? "/tmp" : tmpdir();

/**
 * Runs the demo and returns its exit code. The temporary host and files are removed even if the user presses Ctrl-C.
 */
export async function runWalkthrough(stage: DemoTerminalAndRunner): Promise<0 | 1> {
  const before = process.cwd();
  const host = await startDemoHost({ units: ["web.service"], parent: await findPublicTemporaryDirectory() });
  const directory = await realpath(mkdtempSync(join(tmpdir(), "conn3x-demo-work-")));
  const directories = [host.root, directory];
  // A second Ctrl-C exits immediately, so the temporary directories are also removed in an exit handler.
  const sweep = (): void => {
    for (const temporary of directories) rmSync(temporary, { recursive: true, force: true });
  };
  process.once("exit", sweep);
  const shell = createShell(host);
  const stop = new AbortController();
  const onSignal = (): void => {
    if (stop.signal.aborted) process.exit(1);
    stop.abort();
  };
  const onLost = (): void => stop.abort();
  for (const signal of signals) process.on(signal, onSignal);
  stage.lost.addEventListener("abort", onLost);
  try {
    process.chdir(directory);
    await runSections({ stage, host, directory, shell, stopped: stop.signal });
    return 0;
  } catch (error) {
    if (!(error instanceof DemoError)) throw error;
    stage.out(`\n${error.message}\n`);
    return 1;
  } finally {
    process.chdir(before);
    for (const signal of signals) process.off(signal, onSignal);
    stage.lost.removeEventListener("abort", onLost);
    await shell.close();
    await host.close();
    await rm(directory, { recursive: true, force: true });
    process.off("exit", sweep);
    stage.out(`\nStopped the demo host and removed ${directories.join(" and ")}.\n`);
  }
}

interface DemoContext {
  readonly stage: DemoTerminalAndRunner;
  readonly host: DemoHost;
  readonly directory: string;
  readonly shell: DemoShell;
  readonly stopped: AbortSignal;
}

async function runSections(context: DemoContext): Promise<void> {
  await introduce(context);
  const started = await showHost(context);
  await showCircuit(context);

  printHeading(
    context,
    3,
    "Preview the changes",
    "A plan is a dry run. It compares the host with the configuration and changes nothing.",
  );
  await runConn3x(context, ["plan"], 0);

  printHeading(
    context,
    4,
    "Apply the changes",
    "The config step changes a file and notifies the handler, which runs last.",
  );
  await runConn3x(context, ["apply", "-auto-approve"], 0);
  const applied = await showInvocationId(context, started);

  printHeading(context, 5, "Plan again", "The host is now up to date, so the plan contains no changes.");
  await runConn3x(context, ["plan", "-detailed-exitcode"], 0);

  await editByHand(context);
  await runConn3x(context, ["plan", "-detailed-exitcode"], 2);

  printHeading(
    context,
    7,
    "Revert the drift",
    "Conn3x restores the file and restarts the service so that it loads the restored version.",
  );
  await runConn3x(context, ["apply", "-auto-approve"], 0);
  await showInvocationId(context, applied);

  printHeading(context, 8, "Clean up", "Conn3x removes only the objects that it created.");
  await runConn3x(context, ["destroy", "-auto-approve"], 0);
  await runOnHost(context, `ls ${configPath(context.host)}`);
  conclude(context);
}

async function introduce({ stage, host, directory }: DemoContext): Promise<void> {
  stage.out(`${stage.colors.bold("Conn3x configures Linux hosts over SSH. You review a plan, and then Conn3x applies it.")}

This demo uses a temporary host, which is an SSH server on ${host.address}:${host.port} that runs inside this process.
No other host is changed, and all files are removed when the demo ends.

- The host's files are stored under ${host.root}, so every path below starts with that directory.
- The host does not run real services. Its systemctl is a simulation that stores the state of units in files.
- The conn3x commands are real. They run in ${directory}.
`);
}

async function showHost(context: DemoContext): Promise<string> {
  printHeading(
    context,
    1,
    "The host",
    'The host runs a service named "web". systemd assigns a new invocation ID each time the service starts.',
  );
  await context.shell.run("systemctl start web");
  return showInvocationId(context, undefined);
}

async function showCircuit(context: DemoContext): Promise<void> {
  const { stage, host, directory } = context;
  const circuit = circuitText(host);
  await Promise.all([
    writeFile(join(directory, files.circuit), circuit),
    writeFile(join(directory, files.template), templateText),
    writeFile(join(directory, files.key), host.privateKey, { mode: 0o600 }),
  ]);
  printHeading(
    context,
    2,
    "The circuit",
    "A circuit lists hosts, ordered steps, and handlers. A handler runs when a step that notifies it makes a change.",
  );
  for (const name of [files.circuit, files.template]) {
    printCommand(stage, `cat ${name}`);
    stage.out(indent(await readFile(join(directory, name), "utf8")));
  }
}

async function editByHand(context: DemoContext): Promise<void> {
  printHeading(
    context,
    6,
    "Edit the file manually on the host",
    "The next plan detects the drift and exits with code 2, which means that changes are pending.",
  );
  await runOnHost(context, `echo 'debug = on' >> ${configPath(context.host)}`);
}

function conclude({ stage }: DemoContext): void {
  const { bold } = stage.colors;
  stage.out(`
${bold("That is the core workflow.")} To get started, create a directory with a file such as web.circuit.hcl and add your
hosts. Then run "conn3x plan" and "conn3x apply". To use the same circuit with OpenTofu or Terraform, run
"conn3x compile". Run "conn3x help" to list the main commands.
`);
}

/**
 * Prints and returns the service's systemd invocation ID. Throws a `DemoError` if the ID still equals `before`, which
 * means that the service was not restarted.
 */
async function showInvocationId(context: DemoContext, before: string | undefined): Promise<string> {
  const id = await runOnHost(context, "systemctl show -p InvocationID --value web");
  if (before !== undefined) {
    const { bold, green } = context.stage.colors;
    if (id === before)
      throw new DemoError("The service was not restarted, because its invocation ID is unchanged.");
    context.stage.out(`${bold(green("The invocation ID changed,"))} so the handler restarted the service.\n`);
  }
  return id;
}

function printHeading(
  { stage, stopped }: DemoContext,
  number: number,
  title: string,
  explanation: string,
): void {
  if (stopped.aborted) throw new DemoError("Stopped.");
  stage.out(`\n${stage.colors.cyan(stage.colors.bold(`${number}. ${title}`))}\n   ${explanation}\n`);
}

const printCommand = ({ out, colors }: DemoTerminalAndRunner, command: string, where = ""): void =>
  out(`\n${colors.dim(`${where}$`)} ${colors.bold(command)}\n`);

const indent = (text: string): string => text.replace(/^(?=.)/gm, "  ");

async function runConn3x(
  { stage, stopped }: DemoContext,
  args: readonly string[],
  expected: number,
): Promise<void> {
  printCommand(stage, `conn3x ${args.join(" ")}`);
  const status = await stage.conn3x(args);
  if (stopped.aborted) throw new DemoError("Stopped.");
  if (status !== expected)
    throw new DemoError(`conn3x ${args[0]} exited with code ${status}, but the demo expected ${expected}.`);
  if (args.includes("-detailed-exitcode")) stage.out(`\nExit code ${status}.\n`);
}

/** Runs a shell command on the demo host, prints the command and its output, and returns the trimmed output. */
async function runOnHost({ stage, shell }: DemoContext, command: string): Promise<string> {
  printCommand(stage, command, "demo ");
  const output = await shell.run(command);
  stage.out(output);
  return output.trim();
}

interface DemoShell {
  /** Runs a command and returns its standard output followed by its standard error. */
  run(command: string): Promise<string>;
  close(): Promise<void>;
}

/**
 * Creates a helper that runs shell commands on the demo host. It opens its own SSH connection instead of sharing one
 * with the `conn3x` commands.
 */
function createShell(host: DemoHost): DemoShell {
  const pool = createSessionPool();
  const session = pool.session(resolveLogin({ ...host.login, host: "demo" }));
  return {
    async run(command) {
      const { stdout, stderr } = await session.run({ script: command });
      return `${stdout}${stderr}`;
    },
    close: () => pool.close(),
  };
}
