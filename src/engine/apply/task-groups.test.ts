import { expect, test } from "vitest";
import type { LoadedConfiguration, LoadedResource } from "../evaluate/load-configuration.ts";
import type { PlannedInstance } from "../plan/planned-instance.ts";
import type { HostRolloutSchedule } from "../rollout/host-schedule.ts";
import type { TaskGraphInput } from "./apply-task.ts";
import { buildTaskGroups } from "./task-groups.ts";
import { runGroups } from "./task-scheduler.ts";

/** Creates rollout settings with the given order and `size` hosts per batch. */
const fleet = (
  circuit: string,
  hosts: readonly string[],
  order: HostRolloutSchedule["order"],
  size: number,
): HostRolloutSchedule => ({
  circuit,
  order,
  onFailure: "host",
  batchOf: new Map(hosts.map((host, i) => [host, Math.floor(i / size)])),
  batches: Math.ceil(hosts.length / size),
  maxFailures: 0,
  pause: 0,
});

const step = (circuit: string, member: string, after: readonly string[], runOnce = false) => {
  const address = `t.${circuit}__${member}`;
  const origin = { circuit, member, role: "step", kind: "file", ownKeys: false, runOnce };
  return [
    address,
    { resource: { address, origin }, after, allPredecessors: after } as unknown as LoadedResource,
  ] as const;
};

const create = (circuit: string, member: string, host: string): PlannedInstance =>
  ({
    resource: `t.${circuit}__${member}`,
    key: host,
    type: { name: "conn3x_file" },
    subject: { address: `t.${circuit}__${member}["${host}"]`, circuit, member, role: "step", host },
    decision: { action: "create" },
  }) as unknown as PlannedInstance;

function createGraphInput(
  hosts: readonly string[],
  order: HostRolloutSchedule["order"],
  size: number,
): TaskGraphInput {
  const resources = new Map([
    step("a", "once", [], true),
    step("a", "each", ["t.a__once"]),
    step("b", "each", ["t.a__each"]),
  ]);
  return {
    loaded: {
      resources,
      circuitOrder: {
        ranks: new Map([
          ["a", 0],
          ["b", 1],
        ]),
      },
    } as unknown as LoadedConfiguration,
    deletes: [],
    others: [
      create("a", "once", hosts[0]!),
      ...hosts.flatMap((host) => [create("a", "each", host), create("b", "each", host)]),
    ],
    hostSchedules: new Map(["a", "b"].map((circuit) => [circuit, fleet(circuit, hosts, order, size)])),
  };
}

async function runInOrder(from: TaskGraphInput): Promise<readonly string[]> {
  const ended: string[] = [];
  await runGroups(buildTaskGroups(from), 1, async (task) => {
    ended.push(
      task.taskType === "start_host_batch"
        ? `open ${task.fleet.circuit} ${task.batch}`
        : task.instance.subject.address,
    );
  });
  return ended;
}

test("starts a dependent circuit only after its dependency has finished on all hosts in all batches", async () => {
  for (const order of ["step", "host"] as const) {
    const order1 = await runInOrder(createGraphInput(["h1", "h2", "h3"], order, 1));
    expect(order1).toHaveLength(7 + 4);
    expect(order1[0]).toBe('t.a__once["h1"]');
    expect(order1.slice(-5).filter((name) => name.startsWith("t."))).toEqual(
      ["h1", "h2", "h3"].map((host) => `t.b__each["${host}"]`),
    );
  }
});

test.each(["step", "host"] as const)(
  "keeps the number of dependency edges linear in the number of hosts with order = %s",
  (order) => {
    const hosts = Array.from({ length: 1000 }, (_, i) => `h${i}`);
    const names = buildTaskGroups(createGraphInput(hosts, order, 1)).reduce(
      (sum, { after }) => sum + after.length,
      0,
    );
    expect(names).toBeLessThan(30 * hosts.length);
  },
);
