/**
 * @module Records which process owns the containers of a test file, and removes those whose owner has exited.
 *
 * The network of a file is created first and removed last, so its label stands for all of the file's containers. Their
 * names start with the name of the network. Labels cannot be changed, so a container is kept by renaming it.
 */
import { randomBytes } from "node:crypto";
import { hasProcessExited, readProcessIdentity } from "../../platform/files/process-identity.ts";
import { type ContainerEngine, type EngineOutput, parseInspection, runEngine } from "./container-engine.ts";

const ownerLabel = "conn3x.test.owner";

export const generateNetworkName = (): string => `conn3x-test-${randomBytes(4).toString("hex")}`;

export const getContainerName = (network: string, host: string): string =>
  `${network}-${host.replace(/[^\w.-]/gu, (character) => `.${character.codePointAt(0)}`)}`;

export const getKeptName = (container: string): string => container.replace("conn3x-test-", "conn3x-kept-");

/** Returns the option that labels a container or network as owned by this process. */
export async function createOwnerOption(): Promise<string> {
  const identity = JSON.stringify(await readProcessIdentity(process.pid));
  // Podman parses the labels of a network as CSV.
  return `--label=${ownerLabel}=${Buffer.from(identity).toString("base64url")}`;
}

/** Returns the lines that a command prints for the labelled objects of all runs. */
const listLabelled = async (engine: ContainerEngine, ...command: string[]): Promise<string[]> =>
  (await runEngine(engine, [...command, `--filter=label=${ownerLabel}`])).stdout.split("\n").filter(Boolean);

/**
 * Removes the containers of a network with their anonymous volumes, and then the network. It does nothing if one of
 * the containers is kept. Returns the first failure, if any.
 */
export async function removeNetwork(
  engine: ContainerEngine,
  network: string,
): Promise<EngineOutput | undefined> {
  // Podman 4 removes no container if one of the given names does not exist.
  const names = await listLabelled(engine, "ps", "--all", "--format={{.Names}}");
  if (names.some((name) => name.startsWith(`${getKeptName(network)}-`))) return undefined;
  const containers = names.filter((name) => name.startsWith(`${network}-`));
  const removal =
    containers.length > 0
      ? await runEngine(engine, ["rm", "--force", "--volumes", ...containers])
      : undefined;
  // The engine refuses to remove a network that is in use, so a success shows that no container remains.
  const result = await runEngine(engine, ["network", "rm", network]);
  if (result.failure === undefined) return undefined;
  return removal?.failure === undefined ? result : removal;
}

/** Podman's field names are in lower case, and Docker's are capitalized. */
interface NetworkInspection {
  readonly name?: string;
  readonly Name?: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly Labels?: Readonly<Record<string, string>>;
}

/**
 * Removes the containers and networks of killed runs, and the networks whose kept containers are gone. Failures are
 * ignored, because another run may be removing the same objects, and the next run tries again.
 */
export async function removeAbandonedContainers(engine: ContainerEngine): Promise<void> {
  const networks = await listLabelled(engine, "network", "ls", "--format={{.Name}}");
  if (networks.length === 0) return;
  const inspection = await runEngine(engine, ["network", "inspect", ...networks]);
  for (const { Name, name = Name, Labels, labels = Labels } of parseInspection<NetworkInspection>(inspection))
    if (name !== undefined && (await hasOwnerExited(labels?.[ownerLabel] ?? "")))
      await removeNetwork(engine, name);
}

async function hasOwnerExited(label: string): Promise<boolean> {
  try {
    return await hasProcessExited(JSON.parse(Buffer.from(label, "base64url").toString()));
  } catch {
    return false;
  }
}
