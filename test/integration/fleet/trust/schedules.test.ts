/** Misuses the bundle of a schedule as a user with access to Temporal or the backend. It uses the real `ssh-keygen`. */
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { verifyCheck } from "../../../../src/engine/fleet/check/check-activities.ts";
import { CheckStore } from "../../../../src/engine/fleet/check/check-store.ts";
import {
  finishApply,
  prepareRenewals,
  signSchedule,
} from "../../../../src/engine/fleet/check/sign-schedule.ts";
import { startCheck } from "../../../../src/engine/fleet/check/start-check.ts";
import type { RunReference } from "../../../../src/engine/fleet/run/protocol.ts";
import { formatCircuit } from "../../../../src/engine/fleet/testing/fleet-project.ts";
import {
  connectMemoryStorage,
  createMemoryData,
} from "../../../../src/engine/fleet/testing/memory-storage.ts";
import { createTrustFixture, getRefusal } from "./trust-fixture.ts";

const fixture = createTrustFixture();
const { alice, allow, objects, stored } = fixture;
const allowed = allow(`alice ${alice.publicKey}`);
const directory = fixture.writeFiles({
  "main.circuit.hcl": `terraform {\nbackend "pg" {}\n}\nfleet {}\n${formatCircuit("web", '{ web1 = "10.0.1.5" }')}`,
});
const store = new CheckStore(objects, "daily");
const settings = { name: "daily", timing: { every: 1000 }, selection: {}, queue: "queue", created: "" };

let storage: ReturnType<typeof connectMemoryStorage>;
let run: RunReference;

const createAuthor = async () => ({
  storage,
  project: await fixture.loadProject(directory),
  signingKey: alice.path,
  history: undefined,
});

async function setSchedule(): Promise<void> {
  const { schedule, archive } = await signSchedule(await createAuthor(), settings);
  await store.replaceSchedule(schedule, archive);
}

const verify = (reference = run, signers = allowed, workspace = "default") =>
  getRefusal(verifyCheck({ ...storage, workspace }, reference, signers));

beforeEach(async () => {
  stored.clear();
  storage = { ...connectMemoryStorage(createMemoryData()), objects };
  await setSchedule();
  run = (await startCheck(storage, "daily"))!.run;
});
afterEach(() => vi.useRealTimers());

test("permits a drift check of the current shards for longer than a run's bundle is valid", async () => {
  vi.useFakeTimers({ now: Date.now() + 400 * 86_400_000, toFake: ["Date"] });
  const { request } = await (await verifyCheck(storage, run, allowed))(fixture.makeDirectory());
  expect(request).toMatchObject({
    id: run.id,
    operation: "plan",
    isDriftCheck: true,
    shards: [{ id: "root" }, { id: "default-1", hosts: ["web1"] }],
  });
});

test("refuses a run ID that the workflow has chosen, and that of an earlier check", async () => {
  expect(await verify({ ...run, id: "3f9a1c2b7d10" })).toMatch(/^check-not-current/);
  await startCheck(storage, "daily");
  expect(await verify()).toMatch(/^check-not-current/);
});

test.each([
  ["replaced", setSchedule],
  ["deleted", () => store.removeAll()],
])("refuses the running check of a schedule that has been %s", async (_, change) => {
  expect(await verify()).toBe("accepted");
  await change();
  expect(await verify()).toMatch(/^check-not-current/);
});

test("refuses a revoked key", async () => {
  expect(await verify(run, allow(`bob ${fixture.createKey("bob").publicKey}`))).toMatch(
    /^bundle-not-trusted/,
  );
});

test("refuses a copy in another workspace or under another name", async () => {
  expect(await verify(run, allowed, "production")).toMatch(/^bundle-of-another-run/);
  await new CheckStore(objects, "copy").write("schedule", (await store.read("schedule"))!);
  expect(await verify((await startCheck(storage, "copy"))!.run)).toMatch(/^bundle-of-another-run/);
});

test("refuses the bundle in an ordinary run", async () => {
  const { bundle, digest } = (await store.read("schedule"))!;
  const { id } = JSON.parse(bundle.slice(bundle.indexOf("{"))).request;
  stored.set(`runs/${id}/bundle-${digest}`, bundle);
  stored.set(`runs/${id}/bundle-${digest}.files`, stored.get(store.getArchiveKey(digest))!);
  expect(await getRefusal(fixture.open({ ...run, id }))).toContain("permits only the checks of a schedule");
});

test("renews a schedule only with an apply that has started, and keeps one copy of its files", async () => {
  await prepareRenewals(await createAuthor(), "refused");
  await finishApply(objects, "refused");
  expect(await verify()).toBe("accepted");
  await prepareRenewals(await createAuthor(), "started");
  stored.set("runs/started/checkpoints/root", "");
  await finishApply(objects, "started");
  expect(await verify()).toMatch(/^check-not-current/);
  expect(await verify((await startCheck(storage, "daily"))!.run)).toBe("accepted");
  expect(await objects.list("checks/files/")).toHaveLength(1);
});

test("does not restore a schedule that was deleted during an apply", async () => {
  await prepareRenewals(await createAuthor(), "started");
  stored.set("runs/started/checkpoints/root", "");
  await store.removeAll();
  await finishApply(objects, "started");
  expect(await objects.list("checks/")).toEqual([]);
});
