import { expect, test, vi } from "vitest";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import { createBatchQueue, type QueueKey } from "./batch-queue.ts";

/** Returns a queue whose batches accept the leading lower-case names. Any other change runs alone until it is finished. */
function createQueue(key: QueueKey) {
  const session = {} as ReadOnlySession;
  const events: string[] = [];
  const running = new Map<string, () => void>();
  const enqueue = createBatchQueue<{ session: ReadOnlySession; name: string }, void>(async (changes) => {
    const names = changes.map(({ name }) => name);
    const accepted = [.../^[a-z]*/.exec(names.join(""))![0]];
    if (accepted.length > 0) events.push(`batch ${accepted.join("")}`);
    return accepted.map(() => ({ status: "fulfilled", value: undefined }));
  });
  const applyAlone = (name: string) =>
    new Promise<void>((resolve) => {
      events.push(name);
      running.set(name, resolve);
    });
  const add = (...names: string[]) =>
    Promise.all(names.map((name) => enqueue(key, { session, name }, () => applyAlone(name))));
  const finish = (name: string) => vi.waitFor(() => running.get(name)!());
  return { events, add, finish };
}

test("applies changes with a common lock in order, and lets later ones join those that wait", async () => {
  const { events, add, finish } = createQueue({ name: "lines", lock: "/etc/a" });
  const first = add("a", "b", "C", "d");
  await vi.waitFor(() => expect(events).toEqual(["batch ab", "C"]));
  const second = add("e");
  await finish("C");
  await Promise.all([first, second]);
  await add("f", "g");
  expect(events).toEqual(["batch ab", "C", "batch de", "batch fg"]);
});

test("keeps changes without a common lock concurrent if no batch accepts them", async () => {
  const { events, add, finish } = createQueue({ name: "units" });
  const declined = add("A", "B");
  await vi.waitFor(() => expect(events).toEqual(["A", "B"]));
  await add("c", "d");
  expect(events).toEqual(["A", "B", "batch cd"]);
  await Promise.all([finish("A"), finish("B"), declined]);
});
