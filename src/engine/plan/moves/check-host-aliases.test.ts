import { expect, onTestFinished, test, vi } from "vitest";
import { memoryProject, thingStep } from "../../testing/memory-project.ts";

const machine = "a".repeat(32);
const otherMachine = "b".repeat(32);

/** Applies a step to the host `old` at m1, and then configures the host `new` at m2 instead. */
async function changeNameAndAddress(oldId: string | undefined, newId: string | undefined) {
  const { write, apply, hosts } = memoryProject(["m1", "m2"]);
  const configure = (list: string, more = "") =>
    write(`circuit "c" {\nhosts = { ${list} }\n${more}\n${thingStep("one")}}\n`);
  Object.assign(hosts.get("m1")!, { machineId: oldId });
  Object.assign(hosts.get("m2")!, { machineId: newId });
  configure('old = "m1"');
  await apply("1");
  configure('new = "m2"');
  return { apply, configure, before: hosts.get("m1")!, after: hosts.get("m2")! };
}

const moved = /from = host\.old\s+to {3}= host\.new/;

test("accepts a moved block if the old address is down", async () => {
  const { apply, configure, before } = await changeNameAndAddress(machine, machine);
  before.isDown = true;
  configure('new = "m2"', "moved {\nfrom = host.old\nto = host.new\n}");
  expect((await apply("1")).outcome?.diagnostics).toEqual([]);
});

test.each([
  ["the machine is at the new address", machine, false],
  ["the new address is down too", machine, true],
  ["the machine has no ID", undefined, false],
])("plans no deletion through an address that is down if %s", async (_, id, isDown) => {
  const { apply, before, after } = await changeNameAndAddress(id, id);
  before.isDown = true;
  after.isDown = isDown;
  const { plan, problems } = await apply("1");
  expect(plan).toBeUndefined();
  expect(problems.at(-1)).toMatch(/^Failed to identify a removed host.*CONN3X_FORGET_HOSTS/s);
  expect(problems.at(-1)).toMatch(moved);
  vi.stubEnv("CONN3X_FORGET_HOSTS", "m1");
  onTestFinished(() => void vi.unstubAllEnvs());
  expect((await apply("1")).plan).toBeDefined();
});

test("plans the replacement of a host that is down by another machine", async () => {
  const { apply, before, after } = await changeNameAndAddress(machine, otherMachine);
  before.isDown = true;
  expect((await apply("1")).plan).toBeDefined();
  expect(after.things.get("one")).toBe("1");
});

test.each([true, false])(
  "deletes nothing on another machine at the old address (refresh: %s)",
  async (refresh) => {
    const { apply, before } = await changeNameAndAddress(machine, machine);
    before.machineId = otherMachine;
    await apply("1", { refresh });
    expect(before.things.get("one")).toBe("1");
  },
);

test.each([true, false])("cleans up the old machine if it responds (refresh: %s)", async (refresh) => {
  const { apply, before } = await changeNameAndAddress(undefined, undefined);
  expect((await apply("1", { refresh })).problems).toEqual([]);
  expect(before.things.size).toBe(0);
});
