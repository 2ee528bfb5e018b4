/**
 * @module The demo: the main job on a throw-away host, told as a story. Every line between its headings comes from the
 * commands themselves, called as a person calls them.
 */
import { readFile, realpath } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Colors } from "picocolors/types";
import { createSessionPool, resolveLogin } from "../../host/ssh/index.ts";
import { mkdtempSync, rm, rmSync, writeFile } from "../../platform/files/write.ts";
import { circuitText, configPath, files, templateText } from "./circuit.ts";
import { type DemoHost, startDemoHost } from "./host/demo-host.ts";

/** What the demo needs of the program around it. */
export interface Stage {
  out(text: string): void;
  readonly colors: Colors;
  /** Aborted when nobody reads what is shown any more. */
  readonly lost: AbortSignal;
  /** Runs a command of `conn3x` in the current directory, and gives its exit code. */
  conn3x(args: readonly string[]): Promise<number>;
}

/** A scene that did not end as it must: the demo stops there. */
class DemoError extends Error {
  override readonly name = "DemoError";
}

const signals = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/** Plays it from start to end, and removes everything, also after ^C. */
export async function playDemo(stage: Stage): Promise<0 | 1> {
  const before = process.cwd();
  const host = await startDemoHost({ units: ["web.service"] });
  const directory = await realpath(mkdtempSync(join(tmpdir(), "conn3x-demo-work-")));
  const directories = [host.root, directory];
  // A second ^C ends the process at once: what is on the disk goes even then.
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
    await play({ stage, host, directory, shell, stopped: stop.signal });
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

interface Scene {
  readonly stage: Stage;
  readonly host: DemoHost;
  readonly directory: string;
  readonly shell: Shell;
  readonly stopped: AbortSignal;
}

async function play(scene: Scene): Promise<void> {
  await introduce(scene);
  const started = await showHost(scene);
  await showCircuit(scene);

  heading(
    scene,
    3,
    "Preview the changes",
    "A plan is a dry run. It compares the host with the configuration and changes nothing.",
  );
  await conn3x(scene, ["plan"], 0);

  heading(
    scene,
    4,
    "Apply the changes",
    "The config step changes a file and notifies the handler, which runs last.",
  );
  await conn3x(scene, ["apply", "-auto-approve"], 0);
  const applied = await showStart(scene, started);

  heading(scene, 5, "Plan again", "The host is now up to date, so the plan contains no changes.");
  await conn3x(scene, ["plan", "-detailed-exitcode"], 0);

  await editByHand(scene);
  await conn3x(scene, ["plan", "-detailed-exitcode"], 2);

  heading(
    scene,
    7,
    "Revert the drift",
    "Conn3x restores the file and restarts the service so that it loads the restored version.",
  );
  await conn3x(scene, ["apply", "-auto-approve"], 0);
  await showStart(scene, applied);

  heading(scene, 8, "Clean up", "Conn3x removes only the objects that it created.");
  await conn3x(scene, ["destroy", "-auto-approve"], 0);
  await onHost(scene, `ls ${configPath(scene.host)}`);
  conclude(scene);
}

async function introduce({ stage, host, directory }: Scene): Promise<void> {
  stage.out(`${stage.colors.bold("Conn3x configures Linux hosts over SSH. You review a plan, and then Conn3x applies it.")}

This demo uses a temporary host, which is an SSH server on ${host.address}:${host.port} that runs inside this process.
No other host is changed, and all files are removed when the demo ends.

- The host's files are stored under ${host.root}, so every path below starts with that directory.
- The host does not run real services. Its systemctl is a simulation that stores the state of units in files.
- The conn3x commands are real. They run in ${directory}.
`);
}

async function showHost(scene: Scene): Promise<string> {
  heading(
    scene,
    1,
    "The host",
    'The host runs a service named "web". systemd assigns a new invocation ID each time the service starts.',
  );
  await scene.shell.run("systemctl start web");
  return showStart(scene, undefined);
}

async function showCircuit(scene: Scene): Promise<void> {
  const { stage, host, directory } = scene;
  const circuit = circuitText(host);
  await Promise.all([
    writeFile(join(directory, files.circuit), circuit),
    writeFile(join(directory, files.template), templateText),
    writeFile(join(directory, files.key), host.privateKey, { mode: 0o600 }),
  ]);
  heading(
    scene,
    2,
    "The circuit",
    "A circuit lists hosts, ordered steps, and handlers. A handler runs when a step that notifies it makes a change.",
  );
  for (const name of [files.circuit, files.template]) {
    prompt(stage, `cat ${name}`);
    stage.out(indented(await readFile(join(directory, name), "utf8")));
  }
}

async function editByHand(scene: Scene): Promise<void> {
  heading(
    scene,
    6,
    "Edit the file manually on the host",
    "The next plan detects the drift and exits with code 2, which means that changes are pending.",
  );
  await onHost(scene, `echo 'debug = on' >> ${configPath(scene.host)}`);
}

function conclude({ stage }: Scene): void {
  const { bold } = stage.colors;
  stage.out(`
${bold("That is the core workflow.")} To get started, create a directory with a file such as web.circuit.hcl and add your
hosts. Then run "conn3x plan" and "conn3x apply". To use the same circuit with OpenTofu or Terraform, run
"conn3x compile". Run "conn3x help" to list all commands.
`);
}

/** Shows the id of the service's present start, and says whether it is another one than before. */
async function showStart(scene: Scene, before: string | undefined): Promise<string> {
  const id = await onHost(scene, "systemctl show -p InvocationID --value web");
  if (before !== undefined) {
    const { bold, green } = scene.stage.colors;
    if (id === before)
      throw new DemoError("The service was not restarted, because its invocation ID is unchanged.");
    scene.stage.out(`${bold(green("The invocation ID changed,"))} so the handler restarted the service.\n`);
  }
  return id;
}

function heading({ stage, stopped }: Scene, number: number, title: string, explanation: string): void {
  if (stopped.aborted) throw new DemoError("Stopped.");
  stage.out(`\n${stage.colors.cyan(stage.colors.bold(`${number}. ${title}`))}\n   ${explanation}\n`);
}

const prompt = ({ out, colors }: Stage, command: string, where = ""): void =>
  out(`\n${colors.dim(`${where}$`)} ${colors.bold(command)}\n`);

const indented = (text: string): string => text.replace(/^(?=.)/gm, "  ");

async function conn3x({ stage, stopped }: Scene, args: readonly string[], expected: number): Promise<void> {
  prompt(stage, `conn3x ${args.join(" ")}`);
  const status = await stage.conn3x(args);
  if (stopped.aborted) throw new DemoError("Stopped.");
  if (status !== expected)
    throw new DemoError(`conn3x ${args[0]} exited with code ${status}, but the demo expected ${expected}.`);
  if (args.includes("-detailed-exitcode")) stage.out(`\nExit code ${status}.\n`);
}

/** Does on the host what a person does who is logged in to it, and shows it. */
async function onHost({ stage, shell }: Scene, command: string): Promise<string> {
  prompt(stage, command, "demo ");
  const answer = await shell.run(command);
  stage.out(answer);
  return answer.trim();
}

interface Shell {
  /** @returns what the command wrote, to either stream */
  run(command: string): Promise<string>;
  close(): Promise<void>;
}

/** A login of its own, apart from those of the commands. */
function createShell(host: DemoHost): Shell {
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
