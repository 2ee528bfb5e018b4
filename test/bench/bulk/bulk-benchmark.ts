/**
 * @module Compares Conn3x with rsync, scp and other standard tools on large amounts of data. The destination is an ext4
 * file system on a block device, because syncing a file costs nothing on the lab's in-memory disks.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { LabHost } from "../../support/lab/host.ts";
import { type Lab, openLab } from "../../support/lab/lab.ts";
import { attachDevice } from "../../support/lab/loop-devices.ts";
import { must } from "../../support/lab/run.ts";
import type { Benchmark, BenchOptions, Figure } from "../figure.ts";
import type { Command } from "../measure.ts";
import { type Cost, measureCost } from "../peers/cost.ts";
import { digestScript, type Phase, type Workload, workloads } from "./workloads.ts";

const mountPoint = "/srv/bulk";

/** The number of successful applies after which a build has filled its code cache. */
const warmUpRuns = 4;

/** The measured build, the earlier build or the standard tool. Each has its own working and destination directories. */
type Role = "current" | "previous" | "peer";

interface Setup {
  readonly lab: Lab;
  readonly hosts: readonly LabHost[];
  readonly options: BenchOptions;
  /** The controller's scratch directory. It contains `source` and one working directory per role. */
  readonly directory: string;
}

export const bulkBenchmark: Benchmark = async (options) => {
  const selected = workloads.filter(({ name }) => options.only?.test(name) ?? true);
  const lab = await openLab({ name: "bulk", log: console.error });
  const directory = mkdtempSync(join(tmpdir(), "conn3x-bench-"));
  try {
    const count = Math.max(1, ...selected.map(({ hostCount }) => hostCount));
    const hosts = await lab.up(Array.from({ length: count }, (_, n) => `web${n + 1}`));
    for (const host of hosts) await prepareHost(host);
    await warmUp({ lab, hosts: hosts.slice(0, 1), options, directory });
    const figures: Figure[] = [];
    for (const workload of selected) {
      const setup = { lab, hosts: hosts.slice(0, workload.hostCount), options, directory };
      figures.push(...(await measureWorkload(setup, workload)));
    }
    return figures;
  } finally {
    await lab.down();
    rmSync(directory, { recursive: true, force: true });
  }
};

async function prepareHost(host: LabHost): Promise<void> {
  const release = await attachDevice(host, "bulk", "6G");
  try {
    await host.must(`set -e
apt-get -qy install rsync
mkfs.ext4 -q -N 300000 -E lazy_itable_init=0,lazy_journal_init=0 /dev/lab/bulk
mkdir ${mountPoint} && mount /dev/lab/bulk ${mountPoint}`);
  } finally {
    release();
  }
}

const listRoles = ({ previous }: BenchOptions): readonly Role[] =>
  previous === undefined ? ["current", "peer"] : ["current", "previous", "peer"];

async function warmUp(setup: Setup): Promise<void> {
  for (const role of listRoles(setup.options).filter((one) => one !== "peer"))
    for (let run = 0; run < warmUpRuns; run++) {
      await resetRole(setup, role, `file {\npath = "${mountPoint}/${role}/data"\ncontent = ""\n}`);
      await runChecked(setup, role, applyCommand(setup, role));
    }
}

async function measureWorkload(setup: Setup, workload: Workload): Promise<readonly Figure[]> {
  const source = join(setup.directory, "source");
  const inSource = (script: string) => must(["sh", "-ec", `umask 022; cd "$0"\n${script}`, source]);
  rmSync(source, { recursive: true, force: true });
  mkdirSync(source);
  await inSource(workload.createSource);
  const roles = listRoles(setup.options);
  const costs = workload.phases.map((): Record<Role, Cost[]> => ({ current: [], previous: [], peer: [] }));
  for (let round = 0; round < setup.options.rounds; round++) {
    for (const role of roles) await resetRole(setup, role, workload.block(source, `${mountPoint}/${role}`));
    for (const [index, phase] of workload.phases.entries()) {
      if (phase.editSource !== undefined) await inSource(phase.editSource);
      const digest = await inSource(digestScript);
      for (const role of roles) {
        const cost = await measurePhase(setup, role, phase, digest);
        console.error(`${workload.name}, ${phase.name}, ${role}: ${JSON.stringify(cost)}`);
        costs[index]![role].push(cost);
      }
    }
  }
  return workload.phases.flatMap((phase, index) => toFigures(workload, phase, costs[index]!));
}

/** Gives a role an empty destination on each host, and a working directory with a circuit and no state. */
async function resetRole({ lab, hosts, directory }: Setup, role: Role, block: string): Promise<void> {
  const destination = `${mountPoint}/${role}`;
  await Promise.all(hosts.map((host) => host.must(`rm -rf ${destination} && mkdir ${destination}`)));
  rmSync(join(directory, role), { recursive: true, force: true });
  mkdirSync(join(directory, role));
  writeFileSync(
    join(directory, role, "main.circuit.hcl"),
    `circuit "bulk" {
hosts = ${JSON.stringify(Object.fromEntries(hosts.map(({ name, address }) => [name, address])))}
ssh {
user = "deploy"
become = true
private_key_file = "${lab.keyFile}"
known_hosts_file = "${lab.knownHostsFile}"
}
step "data" {\n${block}\n}
}
`,
  );
}

/** @throws Error if the run fails, or if the data on a host does not have the expected digest afterwards */
async function measurePhase(setup: Setup, role: Role, phase: Phase, digest: string): Promise<Cost> {
  const onHosts = (script: string) =>
    Promise.all(setup.hosts.map((host) => host.must(`set -e; cd ${mountPoint}/${role}\n${script}`)));
  // Without the sync, a run would pay for the unwritten data of the previous run.
  await onHosts(`${phase.prepare ?? ""}\nsync`);
  const command = role === "peer" ? peerCommand(setup, phase) : applyCommand(setup, role);
  const cost = await runChecked(setup, role, command);
  if ((await onHosts(digestScript)).some((actual) => actual !== digest))
    throw new Error(`The data on a host differs from the source after "${phase.name}" (${role}).`);
  return cost;
}

async function runChecked({ lab, directory }: Setup, role: Role, command: Command): Promise<Cost> {
  const { status, output, cost } = await measureCost(lab, command, join(directory, role));
  if (status !== 0) throw new Error(`${command.join(" ")} exited with status ${status}:\n${output}`);
  return cost;
}

function applyCommand({ options }: Setup, role: Role): Command {
  const dist = role === "previous" ? options.previous! : options.dist;
  return [process.execPath, join(dist, "conn3x.cjs"), "apply", "-auto-approve"];
}

/** Returns the command that runs the phase's peer on all hosts in parallel, as Conn3x does. */
function peerCommand({ lab, hosts, directory }: Setup, { peer }: Phase): Command {
  const variables = [
    `source=${join(directory, "source")}`,
    `destination=${mountPoint}/peer`,
    `config=${lab.sshConfigFile}`,
  ];
  const script = `for host; do ${peer.script} & jobs="$jobs $!"; done; for job in $jobs; do wait $job || exit; done`;
  return ["env", ...variables, "sh", "-c", script, "sh", ...hosts.map(({ name }) => name)];
}

function toFigures(workload: Workload, phase: Phase, costs: Record<Role, Cost[]>): readonly Figure[] {
  const name = `${workload.name}, ${phase.name}`;
  const builds = (pick: (cost: Cost) => number) => ({
    values: costs.current.map(pick),
    ...(costs.previous.length > 0 && { previous: costs.previous.map(pick) }),
  });
  const seconds = ({ elapsed }: Cost) => elapsed / 1000;
  const time: Figure = {
    name,
    unit: "s",
    ...builds(seconds),
    reference: { name: phase.peer.name, values: costs.peer.map(seconds) },
    ...(phase.budget !== undefined && { budget: phase.budget }),
  };
  if (phase.memoryBudget === undefined) return [time];
  return [
    time,
    {
      name: `${name}, peak memory`,
      unit: "MB",
      ...builds(({ memory }) => memory),
      budget: phase.memoryBudget,
    },
  ];
}
