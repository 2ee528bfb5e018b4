/** Misuses the bundle of a schedule as a user with access to Temporal or the backend. It uses the real `ssh-keygen`. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { selectProcedure } from "../../../../src/cli/configuration/procedures.ts";
import { verifyCheck } from "../../../../src/fleet/check/check-activities.ts";
import { CheckStore } from "../../../../src/fleet/check/check-store.ts";
import { startCheck } from "../../../../src/fleet/check/start-check.ts";
import { markApplyStage } from "../../../../src/fleet/run/apply-marker.ts";
import type { RunReference } from "../../../../src/fleet/run/protocol.ts";
import { finishApply, prepareRenewals } from "../../../../src/fleet/schedule/renew-schedules.ts";
import { signSchedule } from "../../../../src/fleet/schedule/sign-schedule.ts";
import { startScheduledRun } from "../../../../src/fleet/schedule/start-scheduled-run.ts";
import { formatCircuit } from "../../../../src/fleet/testing/fleet-project.ts";
import { connectMemoryStorage, createMemoryData } from "../../../../src/fleet/testing/memory-storage.ts";
import { createTrustFixture, getRefusal } from "./trust-fixture.ts";

const fixture = createTrustFixture();
const { alice, allow, objects, stored } = fixture;
const allowed = allow(`alice ${alice.publicKey}`);
const directory = fixture.writeFiles({
  "main.circuit.hcl": `terraform {\nbackend "pg" {}\n}\nfleet {}\n${formatCircuit("web", '{ web1 = "10.0.1.5" }')}`,
  "patch.circuit.hcl":
    'procedure "patch" {\nhosts = circuit.web.hosts\nstep "a" {\ncommand {\nrun = "true"\n}\n}\n}\n',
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

const whole = { id: "apply", mode: "normal", selection: {} } as const;
const limited = { ...whole, selection: { limit: ["web1"] } };

let edits = 0;
const editFiles = () => writeFileSync(join(directory, "motd"), `version ${++edits}`);

test.each([
  ["renews", "a complete apply", whole, "applied", "edited", "changes"],
  ["renews", "an apply with a failed host", whole, "incomplete", "edited", "changes"],
  ["renews", "a limited apply of the same files", limited, "applied", "unedited", "changes"],
  ["keeps", "a limited apply of other files", limited, "applied", "edited", "changes"],
  ["keeps", "a cancelled apply", whole, "cancelled", "edited", "changes"],
  ["keeps", "a destroy", { ...whole, mode: "destroy" }, "applied", "edited", "changes"],
  ["keeps", "an apply without changes, which needs no second approver", whole, "applied", "edited", "none"],
] as const)("%s the bundle after %s", async (effect, _title, request, result, files, changes) => {
  if (files === "edited") editFiles();
  await prepareRenewals(await createAuthor(), request.id);
  if (changes === "changes") await markApplyStage(objects, request.id);
  await finishApply(objects, request, result);
  expect(await verify()).toMatch(effect === "renews" ? /^check-not-current/ : /^accepted/);
  expect((await store.read("schedule"))!.afterApply).toBe(effect === "renews" ? request.id : undefined);
  expect(await verify((await startCheck(storage, "daily"))!.run)).toBe("accepted");
  expect(await objects.list("checks/files/")).toHaveLength(1);
});

test("does not restore a schedule that was deleted during an apply", async () => {
  await prepareRenewals(await createAuthor(), whole.id);
  await markApplyStage(objects, whole.id);
  await store.removeAll();
  await finishApply(objects, whole, "applied");
  expect(await objects.list("checks/")).toEqual([]);
});

test("does not assume that a schedule which was set during an apply has that apply's configuration", async () => {
  await markApplyStage(objects, whole.id);
  await setSchedule();
  await finishApply(objects, whole, "applied");
  expect((await store.read("schedule"))!.afterApply).toBeUndefined();
});

test("ignores a key with an invalid name", async () => {
  stored.set("checks/schedule/a.b", "");
  expect(await prepareRenewals(await createAuthor(), whole.id)).toEqual([]);
});

test("permits a procedure only in the runs that a worker has started in time, and never renews it", async () => {
  const author = await createAuthor();
  const root = author.project;
  const project = { ...root, ...(await selectProcedure({ ...root, diagnostics: [] }, "patch")), root };
  const { schedule, archive } = await signSchedule({ ...author, project }, settings);
  await store.replaceSchedule(schedule, archive);
  const start = (due = Date.now()) => startScheduledRun({ storage, webhook: undefined }, { run, due });
  expect(await start(Date.now() - 3_600_000)).toBeNull();
  // A repeated activity must not be locked out by its first attempt.
  await start();
  const started = (await start())!.run;
  expect((await fixture.open(started)).request).toMatchObject({ id: started.id, procedure: "patch" });

  const forged = { ...started, id: "3f9a1c2b7d10" };
  for (const [key, text] of [...stored]) stored.set(key.replace(started.id, forged.id), text);
  expect(await getRefusal(fixture.open(forged))).toMatch(/^bundle-of-another-run/);
  stored.delete(`runs/${started.id}/bundle-${started.bundle}.scheduled`);
  expect(await getRefusal(fixture.open(started))).toMatch(/^bundle-not-trusted/);
  expect(await verify((await startCheck(storage, "daily"))!.run)).toMatch(/^bundle-of-another-run/);

  await prepareRenewals(author, whole.id);
  await markApplyStage(objects, whole.id);
  await finishApply(objects, whole, "applied");
  expect((await store.read("schedule"))!.digest).toBe(schedule.digest);
});
