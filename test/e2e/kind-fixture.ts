/** @module A fixture that runs the provider in-process against one lab host, for testing kinds. */
import { afterAll, beforeEach, expect } from "vitest";
import { createProvider, type ProviderOptions } from "../../src/core/create-provider.ts";
import type { Provider } from "../../src/core/provider.ts";
import type { Diagnostic } from "../../src/diagnostics/diagnostic.ts";
import { createSessionPool } from "../../src/host/ssh/session-pool.ts";
import {
  type AppliedInstance,
  createDriver,
  type StoredInstance,
} from "../../src/sdk/testing/engine-simulator.ts";
import { fromPlain, type PlainObject, toPlain } from "../../src/values/plain-data.ts";
import { schemaType } from "../../src/values/schema/schema.ts";
import { labHosts } from "../support/lab/for-tests.ts";
import type { TestHosts } from "../support/lab/host.ts";

/** Registers the fixture's hooks and returns its helpers. Call it once at the top of `describeLab`. */
export function createKindFixture(options: Pick<ProviderOptions, "engine"> = {}) {
  return createKindFixtureOn(labHosts(1), options);
}

/** Does the same as {@link createKindFixture} for a host that is already reserved, such as the virtual machine. */
export function createKindFixtureOn<Reserved extends TestHosts>(
  lab: Reserved,
  options: Pick<ProviderOptions, "engine"> = {},
) {
  let provider: Provider;
  // The provider caches planning data for its lifetime, so each test needs a new one.
  beforeEach(async () => {
    await provider?.close();
    provider = createProvider({ sessions: createSessionPool(), ...options });
  });
  afterAll(() => provider?.close());

  const host = (): Reserved["hosts"][0] => lab.hosts[0]!;
  const ssh = (more: PlainObject = {}): PlainObject => ({
    address: host().address,
    ...(host().port !== 22 && { port: host().port }),
    ...(host().connectTimeout && { connect_timeout: host().connectTimeout }),
    user: "deploy",
    private_key_file: lab.lab.keyFile,
    host_key: host().hostKey,
    agent: false,
    become: true,
    ...more,
  });
  /** Starts a new plan, as an engine does by configuring the provider. A plan scans a tree's source only once. */
  const begin = async () => void provider.configure(fromPlain(null, schemaType(provider.schema.provider)));
  const driver = (kind: string) =>
    createDriver(kind === "tree" ? { ...provider, begin } : provider, `conn3x_${kind}`);
  const apply = (kind: string, settings: PlainObject, stored?: StoredInstance): Promise<AppliedInstance> =>
    driver(kind).apply(stored, { ssh: ssh(), ...settings });
  /** Applies the settings and asserts that there are no diagnostics. */
  const made = async (
    kind: string,
    settings: PlainObject,
    stored?: StoredInstance,
  ): Promise<AppliedInstance> => {
    const applied = await apply(kind, settings, stored);
    expect(applied.diagnostics).toEqual([]);
    return applied;
  };
  return {
    lab,
    host,
    ssh,
    begin,
    driver,
    apply,
    made,
    /** Applies the settings, and asserts that there are no diagnostics and that the next plan is empty. */
    settled: async (
      kind: string,
      settings: PlainObject,
      stored?: StoredInstance,
    ): Promise<AppliedInstance> => {
      const applied = await made(kind, settings, stored);
      const read = await driver(kind).read(applied);
      expect(read.diagnostics).toEqual([]);
      expect((await driver(kind).plan(read, { ssh: ssh(), ...settings })).decision.action).toBe("none");
      return applied;
    },
    provider: () => provider,
    /** Plans a new object and returns the diagnostics. */
    planProblems: async (kind: string, settings: PlainObject): Promise<readonly Diagnostic[]> => {
      const type = `conn3x_${kind}`;
      const objects = schemaType(provider.schema.resources.get(type)!);
      const config = fromPlain({ ssh: ssh(), ...settings }, objects);
      const prior = fromPlain(null, objects);
      return (await provider.planResource({ type, config, prior, priorPrivate: new Uint8Array() }))
        .diagnostics;
    },
    /** Refreshes the object and returns the planned action. */
    again: async (kind: string, settings: PlainObject, stored: StoredInstance) => {
      const read = await driver(kind).read(stored);
      return (await driver(kind).plan(read, { ssh: ssh(), ...settings })).decision.action;
    },
    problem: ({ diagnostics }: AppliedInstance): string =>
      diagnostics.map(({ summary, detail }) => `${summary}\n${detail}`).join("\n"),
    object: ({ state }: StoredInstance) => toPlain(state) as PlainObject,
    cat: (path: string) => host().must(`cat '${path}'`),
  };
}
