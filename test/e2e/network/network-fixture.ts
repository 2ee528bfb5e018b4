/** @module A fixture that applies the examples of docs/guides/network-changes.md, and inspects the host without Conn3x. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeEach, expect, vi } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { openWorkspace, type Workspace } from "../../engines/workspace.ts";
import { startKillable } from "../../support/killable-run.ts";
import { labHosts } from "../../support/lab/for-tests.ts";
import type { LabHost } from "../../support/lab/host.ts";
import { routeThroughGateway } from "../../support/lab/network-managers.ts";
import { run, sleep } from "../../support/lab/run.ts";
import { cliFile, conn3x, providerFile } from "../conn3x.ts";
import { renderHostBlocks } from "../faults/interrupted-circuit.ts";

/** The `rollback_timeout` of the tests, in seconds. */
const timer = 8;

/** The time in which a host must be back: the timer, and the repeated action on a busy machine. */
const recoveryMs = (timer + 12) * 1000;

export type Runner = "the embedded engine" | "-engine=tofu" | "plain OpenTofu";

/** The host's entry in `hosts`, where it differs from the default. */
interface HostEntry {
  readonly address?: string;
  readonly hostId?: string | undefined;
  /** Whether OpenSSH logs in, with the key that `known_hosts` lists for the first address. */
  readonly usesOpenssh?: boolean;
}

/** Changes the steps and handlers of an example. */
export type Edit = (example: string) => string;

/** Returns an edit that replaces the first match. It throws if the example has none. */
export const replace =
  (pattern: string | RegExp, replacement: string): Edit =>
  (example) => {
    expect(example).toMatch(pattern);
    return example.replace(pattern, replacement);
  };

export const unchanged: Edit = (example) => example;
export const removeFirstStep: Edit = replace(/^step .*?^}\n/ms, "");

const commandStep = (command: string): string => `step "command" {\ncommand { run = "${command}" }\n}\n`;

/** Returns an edit that also runs a command before the example's steps. */
export const afterCommand =
  (edit: Edit, command = "true"): Edit =>
  (example) =>
    commandStep(command) + edit(example);

/** Returns an edit that first changes a file of OpenSSH, which could move sshd to another port. */
export const afterSshChange =
  (edit: Edit): Edit =>
  (example) =>
    `step "ssh" {\nfile {\npath = "/etc/ssh/note"\ncontent = "a"\n}\n}\n${edit(example)}`;

/** Returns an edit that also runs a command between the example's steps and its handler. */
export const beforeCommand =
  (edit: Edit, command: string): Edit =>
  (example) =>
    edit(example) + commandStep(command);

/** Returns the first example below a heading of the guide. */
export function readExample(heading: string): string {
  const guide = readFileSync(join(import.meta.dirname, "../../../docs/guides/network-changes.md"), "utf8");
  return /```hcl\n(.*?)```/s.exec(guide.split(`# ${heading}\n`)[1]!)![1]!;
}

/** Prints the stored and the live configuration, and the files and units that Conn3x has left. */
const inspect = `find /etc/systemd/network /etc/netplan /etc/network/interfaces* /etc/NetworkManager/system-connections \\
  /etc/nftables.* /etc/iptables -type f -printf '%p %m %u\\n' -exec cat {} + 2>/dev/null
ip -4 -brief address show host0 | tr -s ' ' | cut -d' ' -f2-; ip -4 route | cut -d' ' -f1-3
nft --stateless list ruleset 2>/dev/null
systemctl show nftables netfilter-persistent -p ActiveState -p UnitFileState
find /run -maxdepth 2 -path '/run/conn3x-*'
units() { systemctl list-units --all --plain --no-legend '*conn3x*'; }
# A cancelled timer ends with its next tick.
[ -z "$(units)" ] || { sleep 1.5; units; }`;

/**
 * Reserves a host behind a gateway. Before each test, the example is applied. Call it inside `describeLab`.
 * @param setUp prepares a clean host. It runs again after a failed test, which may have lost the host.
 */
export function createNetworkFixture(
  example: string,
  setUp: (host: LabHost, adapt: Edit) => Promise<unknown>,
) {
  vi.setConfig({ testTimeout: 180_000 });
  const lab = labHosts(1);
  const host = (): LabHost => lab.hosts[0];
  const secondAddress = (): string => `${lab.lab.prefix}.100`;
  const sh = async (command: string): Promise<string> => (await host().must(command)).trim();
  const snapshot = (): Promise<string> => sh(inspect);
  let workspace: Workspace;
  let isPrepared = false;
  let removeGateway: (() => Promise<void>) | undefined;

  /** Replaces the guide's interface and network with those of the lab. */
  const adapt: Edit = (text) =>
    text
      .replaceAll("eth0", "host0")
      .replaceAll("/24", "/25")
      .replaceAll("192.0.2.6", secondAddress())
      .replaceAll("192.0.2.", `${lab.lab.prefix}.`);

  function write(edit: Edit, { address = host().address, hostId, usesOpenssh }: HostEntry = {}): void {
    const steps = adapt(edit(example))
      .replace(/^ {2}file \{$/gm, '$&\non_remove = "delete"')
      .replace(/^ {2}(command|service) \{$(?!.*rollback_timeout)/gms, `$&\nrollback_timeout = ${timer}`);
    const hosts = renderHostBlocks(lab.lab, [{ ...host(), address }]).replace(
      "host_key",
      hostId ? `host_id = "${hostId}", $&` : "$&",
    );
    const openssh = `transport = "openssh", ssh_config_file = "none", known_hosts_file = "${lab.lab.knownHostsFile}"`;
    const login = usesOpenssh ? hosts.replace(/host_key = ".*"/, openssh) : hosts;
    workspace.write("main.circuit.hcl", `circuit "network" {\n${login}${steps}}\n`);
  }

  /** Runs a command with the last written configuration, and returns its output with whitespace collapsed. */
  async function runCommand(status: number, args: readonly string[], runner?: Runner): Promise<string> {
    const engine = runner === "-engine=tofu" ? [`-engine=${findEngines()[0]!.program}`] : [];
    const isPlain = runner === "plain OpenTofu";
    const own = await conn3x(workspace.directory, ...(isPlain ? ["compile"] : [...args, ...engine]));
    const plain = isPlain ? await workspace.run([...args, "-no-color"]) : undefined;
    const output = own.output + (plain ? plain.stdout + plain.stderr : "");
    expect((plain ?? own).status, output).toBe(status);
    return output.replace(/[\s│]+/g, " ");
  }

  function apply(status: number, edit: Edit, runner?: Runner, entry?: HostEntry): Promise<string> {
    write(edit, entry);
    return runCommand(status, ["apply", "-auto-approve"], runner);
  }

  /** Logs in with OpenSSH, and returns the host's name, or the client's error. */
  async function logIn(address = host().address): Promise<string> {
    const options = ["-oConnectTimeout=3", `-oHostName=${address}`, `-oHostKeyAlias=${host().name}`];
    const result = await run(["ssh", "-F", lab.lab.sshConfigFile, ...options, host().name, "hostname"]);
    return (result.stdout + result.stderr).trim();
  }

  /** Asserts that the host reaches a state within the timer, and then accepts a login. */
  async function expectState(expected: string): Promise<void> {
    await expect.poll(snapshot, { timeout: recoveryMs, interval: 500 }).toBe(expected);
    expect(await logIn()).toBe(host().name);
  }

  /** Runs a failing change, and asserts that the host returns to its earlier state, from which the example converges. */
  async function expectRecovery(
    change: () => Promise<unknown>,
    { reboots = false, runner }: { readonly reboots?: boolean; readonly runner?: Runner } = {},
  ): Promise<void> {
    const before = await snapshot();
    await change();
    await expectState(before);
    if (reboots) {
      await host().reboot();
      await expectState(before);
    }
    await apply(0, unchanged, runner);
    await runCommand(0, ["plan", "-detailed-exitcode"], runner);
    expect(await snapshot()).toBe(before);
  }

  /** Applies a good change, and asserts that it is in effect and that no timer is left. Returns the apply's output. */
  async function expectKept(edit: Edit, effect: string, runner?: Runner, entry?: HostEntry): Promise<string> {
    expect(await snapshot()).not.toContain(adapt(effect));
    const output = await apply(0, edit, runner, entry);
    const after = await snapshot();
    expect(after).toContain(adapt(effect));
    expect(after).not.toContain("conn3x");
    expect(await logIn(/^UP ([\d.]+)/m.exec(after)![1])).toBe(host().name);
    return output;
  }

  /** Waits until a forgotten timer would have expired, and asserts that the host is unchanged and accepts a login. */
  async function expectNoLateRollback(): Promise<void> {
    const before = await snapshot();
    await sleep((timer + 3) * 1000);
    expect(await snapshot()).toBe(before);
    expect(await logIn()).toBe(host().name);
  }

  /** Starts an apply, and kills it as soon as a condition holds on the host. */
  async function killApply(edit: Edit, condition: string): Promise<void> {
    write(edit);
    expect((await host().exec(condition)).status).not.toBe(0);
    const options = { cwd: workspace.directory, env: process.env };
    const running = startKillable(cliFile, ["apply", "-auto-approve"], options);
    try {
      await expect.poll(async () => (await host().exec(condition)).status, { timeout: 60_000 }).toBe(0);
    } finally {
      await running.kill(true);
    }
    expect(await running.exited).toBeNull();
  }

  const directory = mkdtempSync(join(tmpdir(), "conn3x-network-"));
  beforeEach(async ({ onTestFailed }) => {
    onTestFailed(() => {
      isPrepared = false;
    });
    if (!isPrepared) {
      if (removeGateway !== undefined) {
        await removeGateway();
        await host().reset();
      }
      removeGateway = await routeThroughGateway(lab.lab, [host().address, secondAddress()]);
      await setUp(host(), adapt);
      const provider = { directory: dirname(providerFile) };
      const own = mkdtempSync(join(directory, "run-"));
      workspace = openWorkspace({ engine: findEngines()[0]!, directory: own, files: {}, provider });
      isPrepared = true;
    }
    await apply(0, unchanged);
  });
  afterAll(async () => {
    await removeGateway?.();
    rmSync(directory, { recursive: true, force: true });
  });

  const readState = (): string => readFileSync(join(workspace.directory, "terraform.tfstate"), "utf8");
  return {
    host,
    secondAddress,
    sh,
    snapshot,
    write,
    runCommand,
    apply,
    expectState,
    expectRecovery,
    expectKept,
    expectNoLateRollback,
    killApply,
    readState,
  };
}
