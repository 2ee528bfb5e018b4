/** @module Boots the container hosts of a test file on a network of their own, and removes them. */
import { type Diagnostic, errorDiagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { quote, script } from "../../host/shell/script.ts";
import { runProgramSync } from "../../platform/process/start.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import type { KeptHost } from "../results.ts";
import {
  type ContainerEngine,
  describeFailure,
  findContainerEngine,
  formatExcerpt,
  parseInspection,
  runEngine,
} from "./container-engine.ts";
import {
  createOwnerOption,
  generateNetworkName,
  getContainerName,
  getKeptName,
  removeAbandonedContainers,
  removeNetwork,
} from "./container-ownership.ts";
import type { ContainerHost } from "./host-specification.ts";

/** The running containers of one test file. Call either `remove` or `keep`, after the last use of the logins. */
export interface Containers {
  /** The login settings by host name. `address` is the host's IP address on the shared network. */
  readonly logins: ReadonlyMap<string, PlainObject>;
  /** Removes the containers and their network. Returns a warning if any of them remains. */
  remove(): Promise<readonly Diagnostic[]>;
  /** Leaves the containers running, and renames them so that later runs do not remove them. */
  keep(): readonly KeptHost[];
}

/** The values that the containers of one test file share. */
interface Group {
  readonly engine: ContainerEngine;
  readonly network: string;
  readonly ownerOption: string;
  readonly signal: AbortSignal;
}

interface ContainerInspection {
  readonly Name?: string;
  readonly State?: { readonly Running?: boolean; readonly ExitCode?: number };
  readonly NetworkSettings?: {
    readonly Networks?: Readonly<Record<string, { readonly IPAddress?: string }>>;
  };
}

const init = "/sbin/init";
const bootTimeoutSeconds = 120;
const imageAdvice = `Use an image in which systemd is installed as ${init}. On Debian and Ubuntu, the package is systemd-sysv.`;

/**
 * Starts the hosts in parallel and waits until they have booted. Meanwhile, it removes the containers of killed runs.
 *
 * @returns the problems if a host fails to start, or after an interrupt, which is not itself reported as a problem. In
 *   both cases, all containers have been removed.
 */
export async function startContainers(
  hosts: readonly ContainerHost[],
  signal: AbortSignal,
): Promise<Containers | { readonly problems: readonly Diagnostic[] }> {
  if (hosts[0] === undefined) return { logins: new Map(), remove: async () => [], keep: () => [] };
  const { range } = hosts[0];
  const engine = findContainerEngine(range);
  if ("severity" in engine) return { problems: [engine] };
  const [network, ownerOption] = [generateNetworkName(), await createOwnerOption()];
  const cleanup = removeAbandonedContainers(engine);
  const created = await runEngine(engine, [
    "network",
    "create",
    ownerOption,
    ...engine.networkOptions,
    network,
  ]);
  if (created.failure !== undefined) {
    await cleanup;
    const detail = `${describeFailure(engine, "network create", created)}\n\nCheck that "${engine.program} info" works for this user.`;
    const summary = "Failed to create the network for the containers";
    return { problems: [errorDiagnostic("container-network-failed", summary, detail, { range })] };
  }

  const group = { engine, network, ownerOption, signal };
  const [booted] = await Promise.all([bootHosts(group, hosts), cleanup]);
  const remove = () => removeContainers(group);
  if (signal.aborted) return { problems: await remove() };
  if ("problems" in booted) return { problems: [...booted.problems, ...(await remove())] };
  const createLogin = (host: string, address: string): PlainObject => ({
    address,
    exec_command: [engine.program.replaceAll("%", "%%"), "exec", "-i", getContainerName(network, host)],
    // The engine waits for its locks while other containers start.
    connect_timeout: 60,
  });
  return {
    logins: new Map([...booted].map(([host, address]) => [host, createLogin(host, address)])),
    remove,
    keep: () => hosts.map((host) => keepContainer(group, host)),
  };
}

/** Returns the IP addresses by host name. */
async function bootHosts(
  group: Group,
  hosts: readonly ContainerHost[],
): Promise<ReadonlyMap<string, string> | { readonly problems: readonly Diagnostic[] }> {
  const forEachHost = async (action: (host: ContainerHost) => Promise<Diagnostic | undefined>) =>
    (await Promise.all(hosts.map(action))).filter((problem) => problem !== undefined);
  const startProblems = await forEachHost((host) => startContainer(group, host));
  if (startProblems.length > 0) return { problems: startProblems };

  const inspections = await inspectContainers(group, hosts);
  const addresses = new Map(
    hosts.map(({ name }, index) => [
      name,
      inspections[index]?.NetworkSettings?.Networks?.[group.network]?.IPAddress ?? "",
    ]),
  );
  const problems = await forEachHost((host) => waitForBoot(group, host, addresses));
  return problems.length > 0 ? { problems } : addresses;
}

async function inspectContainers({ engine, network, signal }: Group, hosts: readonly ContainerHost[]) {
  const names = hosts.map(({ name }) => getContainerName(network, name));
  const output = await runEngine(engine, ["container", "inspect", ...names], { signal });
  const found = parseInspection<ContainerInspection>(output);
  // Docker prefixes the name with a slash.
  return names.map((name) => found.find(({ Name }) => Name === name || Name === `/${name}`));
}

async function startContainer(
  group: Group,
  host: ContainerHost,
  mayPull = true,
): Promise<Diagnostic | undefined> {
  const { engine, network, signal } = group;
  if (signal.aborted) return undefined;
  const output = await runEngine(engine, [
    "run",
    "--detach",
    // A separate command pulls the image, because it is the only one that is safe to interrupt.
    "--pull=never",
    // systemd reports why it fails only on a console.
    "--tty",
    "--stop-timeout=0",
    "--user=0",
    `--entrypoint=${init}`,
    `--hostname=${host.name}`,
    ...engine.runOptions,
    ...host.options,
    `--name=${getContainerName(network, host.name)}`,
    `--network=${network}`,
    group.ownerOption,
    "--",
    host.image,
  ]);
  if (output.failure === undefined) return undefined;
  const location = { range: host.range };
  if (mayPull && /image not known|no such image/i.test(output.stderr))
    return (await pullImage(group, host)) ?? startContainer(group, host, false);
  if (output.stderr.includes(init) && /no such file|not found/i.test(output.stderr))
    return errorDiagnostic(
      "missing-container-init",
      "Image has no init system",
      `The image "${host.image}" of host "${host.name}" does not contain ${init}. ${imageAdvice}`,
      location,
    );
  return errorDiagnostic(
    "container-start-failed",
    "Failed to start the container",
    `Host "${host.name}" did not start: ${describeFailure(engine, "run", output)}\n\nCheck the image and options of the host, and that ${engine.program} can run other containers.`,
    location,
  );
}

async function pullImage({ engine, signal }: Group, host: ContainerHost): Promise<Diagnostic | undefined> {
  const { name, image, range } = host;
  const report = (advice: string) =>
    errorDiagnostic(
      "missing-container-image",
      "Missing container image",
      `The image "${image}" of host "${name}" is not on this machine. ${advice}`,
      { range },
    );
  // Podman gives this prefix to images that were built locally.
  if (image.startsWith("localhost/"))
    return report(
      `Build it with "${engine.program} build -t ${quote(image)} DIRECTORY", or correct the name.`,
    );
  const output = await runEngine(engine, ["--log-level=error", "pull", "--quiet", "--", image], {
    signal,
    timeoutSeconds: 1800,
  });
  if (output.failure === undefined) return undefined;
  return report(`${describeFailure(engine, "pull", output)}\n\nCorrect the name, or log in to the registry.`);
}

/** Adds all hosts to the host's /etc/hosts, and waits until systemd has started all units. A unit may fail. */
async function waitForBoot(
  group: Group,
  host: ContainerHost,
  addresses: ReadonlyMap<string, string>,
): Promise<Diagnostic | undefined> {
  const { engine, network, signal } = group;
  const container = getContainerName(network, host.name);
  const entries = [...addresses].map(([name, address]) => `${address} ${name}`);
  // systemctl fails at once until systemd has opened its socket.
  const { text } = script`grep -qsw localhost /etc/hosts || printf '%s localhost\n' 127.0.0.1 ::1 >>/etc/hosts
printf '%s\n' ${entries} >>/etc/hosts || exit
command -v systemctl >/dev/null || exit 0
until systemctl is-system-running --wait 2>/dev/null | grep -qE 'running|degraded'; do sleep 0.05; done`;
  const limits = { signal, timeoutSeconds: bootTimeoutSeconds };
  const output = await runEngine(engine, ["exec", container, "/bin/sh", "-c", text], limits);
  if (output.failure === undefined && addresses.get(host.name) !== "") return undefined;

  const [[inspection], logs] = await Promise.all([
    inspectContainers(group, [host]),
    runEngine(engine, ["logs", container], { signal }),
  ]);
  const consoleOutput = formatExcerpt(logs.stdout + logs.stderr);
  const subject = `Host "${host.name}" did not boot from the image "${host.image}"`;
  const cause = output.failure ? describeFailure(engine, "exec", output) : "it has no IPv4 address.";
  return errorDiagnostic(
    "container-boot-failed",
    "Failed to boot the container",
    inspection?.State?.Running === false
      ? `${subject}: its init exited with status ${inspection.State.ExitCode}.${consoleOutput}\n\n${imageAdvice}`
      : `${subject}: ${cause}${consoleOutput}\n\nCheck that the image has /bin/sh, and mask any unit that blocks its boot.`,
    { range: host.range },
  );
}

async function removeContainers({ engine, network }: Group): Promise<readonly Diagnostic[]> {
  const failed = await removeNetwork(engine, network);
  if (failed === undefined) return [];
  return [
    warningDiagnostic(
      "container-removal-failed",
      "Failed to remove the containers",
      `The network ${network} or its containers remain, because ${engine.program} ${failed.failure}.${formatExcerpt(failed.stderr)}\n\nThe next test with a container host tries to remove them again.`,
    ),
  ];
}

function keepContainer({ engine, network }: Group, host: ContainerHost): KeptHost {
  const container = getContainerName(network, host.name);
  const kept = getKeptName(container);
  const { status } = runProgramSync(engine.program, ["rename", container, kept], { timeout: 60_000 });
  const [program, name] = [quote(engine.program), status === 0 ? kept : container];
  return { host: host.name, enter: `${program} exec -it ${name} sh`, remove: `${program} rm -f ${name}` };
}
