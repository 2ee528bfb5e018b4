/** @module Shared helpers for testing the system kinds. */
import { afterAll, beforeAll, expect } from "vitest";
import type { Diagnostic } from "../../../src/diagnostics/diagnostic.ts";
import type { StoredInstance } from "../../../src/sdk/testing/engine-simulator.ts";
import { fromPlain, type PlainObject } from "../../../src/values/plain-data.ts";
import { schemaType } from "../../../src/values/schema/schema.ts";
import { labHosts } from "../../support/lab/for-tests.ts";
import type { TestHosts } from "../../support/lab/host.ts";
import { attachDevice } from "../../support/lab/loop-devices.ts";
import { createKindFixtureOn } from "../kind-fixture.ts";

/** Reserves a container and returns the helpers for it. */
export function setUpSystemTests() {
  return setUpSystemTestsOn(labHosts(1));
}

/** Returns the helpers for a host that is already reserved, such as the virtual machine. */
export function setUpSystemTestsOn<Reserved extends TestHosts>(lab: Reserved) {
  const stage = createKindFixtureOn(lab);
  const must = (script: string) => stage.host().must(script);
  /** Applies the settings, and asserts that there are no diagnostics and that the next plan is empty. */
  const settled = async (kind: string, settings: PlainObject, stored?: StoredInstance) => {
    const applied = await stage.made(kind, settings, stored && (await stage.driver(kind).read(stored)));
    expect(await stage.again(kind, settings, applied)).toBe("none");
    return applied;
  };
  /**
   * Plans directly with the provider, because the driver would fail the test on errors. Undefined settings plan a
   * removal.
   */
  const plan = async (kind: string, settings: PlainObject | undefined, stored?: StoredInstance) => {
    const type = `conn3x_${kind}`;
    const objectType = schemaType(stage.provider().schema.resources.get(type)!);
    const config = fromPlain(settings === undefined ? null : { ssh: stage.ssh(), ...settings }, objectType);
    const request = { type, config, prior: stored?.state ?? fromPlain(null, objectType) };
    const priorPrivate = stored?.private ?? new Uint8Array();
    return { request, response: await stage.provider().planResource({ ...request, priorPrivate }) };
  };
  const errorText = (diagnostics: readonly Diagnostic[]) =>
    diagnostics
      .flatMap(({ severity, summary, detail }) => (severity === "error" ? [summary, detail] : []))
      .join("\n");
  return {
    ...stage,
    /** Returns the errors of a plan that follows a refresh. */
    refreshedPlanErrors: async (kind: string, settings: PlainObject | undefined, stored: StoredInstance) =>
      errorText((await plan(kind, settings, await stage.driver(kind).read(stored))).response.diagnostics),
    /**
     * Applies a plan even if it has errors, as happens when an earlier step changes the host, and returns the apply's
     * errors.
     * @param change a script that runs between the plan and the apply
     */
    async forcedApplyErrors(
      kind: string,
      settings: PlainObject | undefined,
      stored?: StoredInstance,
      change?: string,
    ) {
      const { request, response } = await plan(kind, settings, stored);
      if (change !== undefined) await must(change);
      const planned = { planned: response.planned, plannedPrivate: response.private, checked: true };
      return errorText((await stage.provider().applyResource({ ...request, ...planned })).diagnostics);
    },
    must,
    settled,
    install: (packages: string) =>
      must(`DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends ${packages}`),
    /**
     * Returns the errors and warnings of a plan. Plan checks report errors only if the test has planned no other
     * object.
     */
    planText: async (kind: string, settings: PlainObject) =>
      (await stage.planProblems(kind, settings))
        .map(({ severity, detail }) => `${severity}: ${detail}`)
        .join("\n"),
    applyText: async (kind: string, settings: PlainObject, stored?: StoredInstance) =>
      stage.problem(await stage.apply(kind, settings, stored)),
    async removed(kind: string, stored: StoredInstance) {
      expect((await stage.driver(kind).apply(stored, undefined)).diagnostics).toEqual([]);
    },
    async imported(kind: string, identity: string) {
      const type = `conn3x_${kind}`;
      const login = fromPlain(
        stage.ssh(),
        schemaType(stage.provider().schema.resources.get(type)!.blocks.ssh!),
      );
      const { imported, diagnostics } = await stage.provider().importResource(type, `c/h:${identity}`, login);
      expect(diagnostics).toEqual([]);
      return stage.object(imported[0]!);
    },
  };
}

/** Installs the packages and attaches three loop devices. Returns a function that wipes the devices and resets fstab. */
export function setUpStorageDevices(
  { host, must, install }: ReturnType<typeof setUpSystemTests>,
  packages: string,
) {
  const releases: (() => void)[] = [];
  beforeAll(async () => {
    await install(packages);
    await must(`printf 'global/activation=0\\nglobal/use_aio=0\\n' >/etc/lvm/lvm.conf`);
    for (const name of ["a", "b", "c"]) releases.push(await attachDevice(host(), name, "404M"));
  });
  afterAll(() => {
    for (const release of releases) release();
  });
  return () => must("wipefs -af /dev/lab/*; echo '# theirs' >/etc/fstab");
}
