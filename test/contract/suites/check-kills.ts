/**
 * @module Kills a create, an update and a delete after the first write, then after the second, and so on. The next run
 * only receives the data that the embedded engine's journal would keep. `killed-creates.test.ts` and
 * `e2e/faults/killed-kinds.test.ts` test the journal itself.
 */
import { expect } from "vitest";
import type { Provider } from "../../../src/core/provider.ts";
import { rollBackAbandonedChange } from "../../../src/host/shell/unconfirmed-change.ts";
import { createDriver, type StoredInstance } from "../../../src/sdk/testing/engine-simulator.ts";
import { isWhollyKnown, rebuild } from "../../../src/values/nested-values.ts";
import type { PlainObject } from "../../../src/values/plain-data.ts";
import { isNull, nullValue } from "../../../src/values/value.ts";
import { type CaseFixture, expectSuccess } from "./case-fixture.ts";

export async function checkKills(subject: CaseFixture): Promise<void> {
  const { row, root, stage, settings, edited } = subject;
  await stage.shell(row.vanish?.(root) ?? "true");
  // Record the leftovers of an uninterrupted lifecycle, such as parent directories. Killed runs may leave the same
  // ones.
  if (!row.staysWhenRemoved) {
    // Delete the file, so that the step has to create it along with its entry.
    if (settings.create === true) await stage.shell(`rm -f '${settings.path}'`);
    const made = await runToCompletion(subject, undefined, settings);
    await runToCompletion(subject, edited ? await runToCompletion(subject, made, edited) : made, undefined);
    await stage.shell(`${buildInventoryScript(subject)} >'${root}.clean'`);
  }
  let limit = 1;
  while ((await runLifecycleWithKills(subject, limit)) > limit) limit++;
  if (row.proof) await runToCompletion(subject, undefined, settings);
}

/**
 * Returns a script that lists the files in the test directory. On lab hosts it also lists mounts and system files,
 * except for backups made by system tools.
 */
const buildInventoryScript = ({ root }: CaseFixture): string =>
  `{ find '${root}'
  [ ! -d /srv/lab-apt ] || { find /etc /home /usr/local ! -name '*-' ! -path '/etc/lvm/*'; cut -d' ' -f2 /proc/mounts | grep -v ^/run/; }; } | sort`;

/**
 * Runs the lifecycle, killing each phase after `limit` writes.
 * @returns the highest number of writes that a killed run attempted
 */
async function runLifecycleWithKills(subject: CaseFixture, limit: number): Promise<number> {
  const { row, root, stage, settings, edited } = subject;
  let most = 0;
  const kill = async (stored: StoredInstance | undefined, wanted: PlainObject | undefined) => {
    const { begun, writes } = await runKilledApply(subject, limit, stored, wanted);
    most = Math.max(most, writes);
    return begun;
  };
  const expectClean = async (after: string) => {
    // Roll back any unconfirmed change to sshd or the firewall, as the host's timer would eventually do.
    await stage.shell(rollBackAbandonedChange.text);
    expect(
      await stage.shell(`${buildInventoryScript(subject)} | diff '${root}.clean' -`),
      `${after}, write ${limit}`,
    ).toBe(0);
  };

  if (row.staysWhenRemoved) {
    // An earlier edit may have removed the object that the proof checks.
    for (const script of [row.prepare, row.vanish ?? row.drift?.script])
      if (script) await stage.shell(script(root));
  } else {
    await runToCompletion(subject, await kill(undefined, settings), undefined);
    await expectClean("destroy after a killed create");
  }

  const begun = await kill(undefined, settings);
  if (row.proof) expect(most, "writes of a create").toBeGreaterThan(0);
  let stored = await runToCompletion(subject, { ...begun, state: nullValue(begun.state.type) }, settings);
  await subject.expectProven();

  if (edited) {
    const updating = await kill(stored, edited);
    // After some edits, such as a new port in a firewall rule, the stored settings no longer find the object. The
    // journal entry is used instead.
    const { state } = await subject.run().driver.read(stored);
    stored = await runToCompletion(subject, isNull(state) ? { ...updating, state } : updating.prior, edited);
  }
  if (row.staysWhenRemoved) return most;

  await kill(stored, undefined);
  await runToCompletion(subject, stored, undefined);
  await expectClean("destroy after a killed destroy");
  return most;
}

/** Runs an apply that is cut off after `limit` writes, and discards its result. */
async function runKilledApply(
  { row, run }: CaseFixture,
  limit: number,
  stored: StoredInstance | undefined,
  wanted: PlainObject | undefined,
) {
  const { provider, writes } = run(limit);
  let begun: StoredInstance | undefined;
  let prior = stored;
  const applyResource: Provider["applyResource"] = (request) => {
    const state =
      stored?.state ?? rebuild(request.planned, (one) => (isWhollyKnown(one) ? one : nullValue(one.type)));
    const onBegin = (data: Uint8Array, object = "planned"): undefined => {
      if (object === "prior") prior = { state, private: data };
      else begun = { state, private: data };
    };
    onBegin(request.plannedPrivate);
    return provider.applyResource({ ...request, onBegin });
  };
  await createDriver({ ...provider, applyResource }, row.type).apply(stored, wanted);
  return { begun: { ...begun!, prior }, writes: writes() };
}

/** Runs a complete refresh, plan and apply, and expects the next plan to be empty. */
async function runToCompletion(
  { run, expectSettled }: CaseFixture,
  stored: StoredInstance | undefined,
  wanted: PlainObject | undefined,
): Promise<StoredInstance> {
  const { driver } = run();
  const current = stored === undefined || isNull(stored.state) ? stored : await driver.read(stored);
  if (wanted === undefined && isNull(current!.state)) return current!;
  const applied = await expectSuccess(driver.apply(current, wanted));
  if (wanted) await expectSettled(applied, wanted);
  return applied;
}
