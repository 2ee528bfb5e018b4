/** @module Compares Conn3x with Ansible and Mitogen on a loop of 30 accounts with one key each, on two hosts. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { LabHost } from "../../support/lab/host.ts";
import { type Lab, openLab } from "../../support/lab/lab.ts";
import { delayingRelay } from "../../support/lab/relay.ts";
import type { Benchmark, Figure } from "../figure.ts";
import { createFleet } from "./comparison.ts";
import { conn3x, renderCircuit } from "./conn3x.ts";
import { measureCost } from "./cost.ts";
import { installPeer } from "./install.ts";
import type { Fleet, Tool } from "./tool.ts";

const names = Array.from({ length: 30 }, (_, n) => `person${n}`);
const key = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIKe0s17v7W+RKtv3dBqOPq7xuxZyyolfTelsiPrxwt6y";

const steps = `step "user" {
  for_each = toset(${JSON.stringify(names)})
  user { name = each.key }
}
step "key" {
  for_each = toset(${JSON.stringify(names)})
  authorized_key {
    user = each.key
    key  = "${key}"
  }
}
`;

// `authorized_key` is not part of ansible-core. One `lineinfile` does less work, because it neither parses keys nor
// restricts the mode of ~/.ssh.
const keyFile = { path: "/home/{{ item }}/.ssh/authorized_keys", owner: "{{ item }}", mode: "0600" };
const tasks = [
  { user: { name: "{{ item }}" }, loop: names },
  { lineinfile: { ...keyFile, line: key, create: true }, loop: names },
];
const playbook = JSON.stringify([{ hosts: "all", become: true, gather_facts: false, tasks }]);

/** The latency in milliseconds, and the budget for the first apply as a fraction of Mitogen's time. */
const setups = [
  { delay: 0, budget: 1 / 2 },
  { delay: 50, budget: 1 / 2.5 },
];

export const accountsBenchmark: Benchmark = async ({ dist, previous, rounds, only }) => {
  const selected = setups.filter(({ delay }) => only?.test(formatName("First apply", delay)) ?? true);
  if (selected.length === 0) return [];
  const { tool: mitogen, version } = await installPeer("mitogen");
  if (mitogen === undefined) throw new Error(version);
  const builds = (previous === undefined ? [dist] : [dist, previous]).map(
    (build): Tool => ({
      ...conn3x(join(build, "conn3x.cjs")),
      files: (fleet) => ({ "main.circuit.hcl": renderCircuit(fleet, steps) }),
    }),
  );
  const tools: readonly Tool[] = [
    { ...mitogen, files: (fleet) => ({ ...mitogen.files(fleet, 1), "site.yml": playbook }) },
    ...builds,
  ];
  const lab = await openLab({ name: "bench", peers: true, log: console.error });
  try {
    const hosts = await lab.up(["web1", "web2"]);
    // This fills Conn3x's code cache.
    for (const build of builds) await measureRound(lab, hosts, createFleet(lab, hosts), build);
    const figures: Figure[] = [];
    for (const { delay, budget } of selected) {
      const relays = delay > 0 ? await Promise.all(hosts.map((host) => delayingRelay(host, delay))) : [];
      const fleet = createFleet(
        lab,
        hosts.map((host, n) => ({ ...host, ...relays[n] })),
      );
      const times = tools.map((): (readonly number[])[] => []);
      for (let round = 0; round < rounds; round++)
        for (const [n, tool] of tools.entries()) times[n]!.push(await measureRound(lab, hosts, fleet, tool));
      await Promise.all(relays.map((relay) => relay.close()));
      for (const [run, title] of ["First apply", "No changes"].entries()) {
        const [reference = [], values = [], earlier] = times.map((all) => all.map((round) => round[run]!));
        const name = formatName(title, delay);
        figures.push({
          name,
          unit: "s",
          values,
          ...(earlier && { previous: earlier }),
          reference: { name: "Mitogen", values: reference },
          ...(run === 0 && { budget }),
        });
      }
    }
    return figures;
  } finally {
    await lab.down();
  }
};

const formatName = (title: string, delay: number): string =>
  `30 accounts, ${title.toLowerCase()}${delay > 0 ? `, ${delay} ms latency` : ""}`;

/**
 * Returns the seconds of a first apply and of an apply without changes, and removes the accounts again.
 * @throws Error if a run fails, or a key is missing afterwards
 */
async function measureRound(
  lab: Lab,
  hosts: readonly LabHost[],
  fleet: Fleet,
  tool: Tool,
): Promise<readonly number[]> {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-bench-"));
  try {
    for (const [name, text] of Object.entries(tool.files(fleet, 1)))
      writeFileSync(join(directory, name), text);
    const seconds: number[] = [];
    while (seconds.length < 2) {
      const { status, output, cost } = await measureCost(lab, tool.command, directory);
      if (status !== 0) throw new Error(`${tool.name} exited with status ${status}.\n${output}`);
      seconds.push(cost.elapsed / 1000);
    }
    const verifyAndRemove = `for name in ${names.join(" ")}; do
  runuser -u $name -- grep -q '${key}' /home/$name/.ssh/authorized_keys && userdel -r $name || exit
done`;
    await Promise.all(hosts.map((host) => host.must(verifyAndRemove)));
    return seconds;
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
