/**
 * @module Contract tests for the plugin protocol's rules on unknown values, replacement and failures. See
 * docs/dev/provider-rules.md.
 */

import { expect, test } from "vitest";
import { hasErrors } from "../../diagnostics/diagnostic.ts";
import { formatPath } from "../../values/path.ts";
import { fromPlain, type PlainObject, toPlain } from "../../values/plain-data.ts";
import { isServerArgument } from "../../values/schema/attribute-flags.ts";
import { isConfigurable, schemaType } from "../../values/schema/schema.ts";
import { isNull, Unknown } from "../../values/value.ts";
import { normalizeSettings, type StoredInstance } from "./engine-simulator.ts";
import { type ContractTestFixture, getAttribute } from "./fixture.ts";

export function defineUnknownValueTests(fixture: ContractTestFixture): void {
  const { row, stage, provider, root, settings, edited, isProven, provable, driver, created } = fixture;

  /**
   * Returns copies of a configuration with unknown values: one for each setting, one with all of those settings
   * unknown, and one with an unknown SSH address.
   */
  const listUnknownVariants = (config: PlainObject): readonly PlainObject[] => {
    const { attributes } = provider().schema.resources.get(row.type)!;
    const names = Object.keys(attributes).filter(
      (name) => isConfigurable(attributes[name]!) && name !== row.known,
    );
    const set = names.filter((name) => (config[name] ?? null) !== null);
    const without = (some: readonly string[]) => ({
      ...config,
      ...Object.fromEntries(some.map((name) => [name, new Unknown()])),
    });
    const ssh = { ...stage().ssh, address: new Unknown() };
    return [...set.map((name) => without([name])), without(set), { ...config, ssh }];
  };

  test("A1, A2: plans consistently when some values are unknown", async () => {
    for (const before of listUnknownVariants(settings())) {
      expect(await driver().planTwice(undefined, before, settings())).toBe("create");
      if (row.known === undefined) continue;
      const { planned } = await driver().plan(undefined, before);
      expect(getAttribute(planned, row.known)).toEqual(settings()[row.known]);
    }
    const initial = await created();
    for (const before of listUnknownVariants(settings()))
      await driver().planTwice(initial, before, settings());
    for (const before of row.edited === undefined ? [] : listUnknownVariants(edited()))
      await driver().planTwice(initial, before, edited());
    if (row.known === undefined) return;
    const renamed = { ...settings(), [row.known]: new Unknown() };
    await driver().planTwice(initial, renamed, settings());
  });

  test("A3: applies values that were unknown during the plan", async () => {
    const known = row.known === undefined ? {} : { [row.known]: settings()[row.known]! };
    const unknown = Object.fromEntries(
      Object.keys(row.settings(root())).map((name) => [name, new Unknown()]),
    );
    const initial = await driver().apply(undefined, settings(), { ...unknown, ...known, ssh: stage().ssh });
    expect(initial.diagnostics).toEqual([]);
    if (!row.staysWhenRemoved) expect(await isProven()).toBe(provable);
    expect((await driver().plan(await driver().read(initial), settings())).decision.action).toBe("none");
  });
}

export function defineConfigurationTests(fixture: ContractTestFixture): void {
  const { row, stage, provider, root, settings, edited, driver, created } = fixture;

  test("E1, E4, E7, E8: returns a valid plan when settings are added or removed", async () => {
    const { attributes, blocks } = provider().schema.resources.get(row.type)!;
    // The protocol declares the sensitive values as write-only, and the server removes them before the core plans.
    const names = Object.keys(attributes).filter(
      (name) => isConfigurable(attributes[name]!) && !isServerArgument(name),
    );
    const unknown = Object.fromEntries(names.map((name) => [name, new Unknown()]));
    const { ssh } = stage();
    const bastionLogin = { ...ssh, bastion: [{ address: new Unknown() }, { address: "b", user: "x" }] };
    for (const login of [ssh, { ...ssh, address: new Unknown() }, bastionLogin])
      await driver().plan(undefined, { ...unknown, ssh: login });
    const initial = await created();
    await driver().plan(initial, { ...settings(), ssh: bastionLogin });
    if (blocks.drift !== undefined) {
      const watched = await driver().apply(initial, { ...settings(), drift: { mode: "warn", ignore: [] } });
      expect(watched.diagnostics).toEqual([]);
      await driver().plan(watched, settings());
    }
    const enabled = await driver().apply(initial, { ...settings(), when: true });
    expect(enabled.diagnostics).toEqual([]);
    for (const name of [...Object.keys(row.settings(root())), "when"]) {
      const { [name]: _, ...rest }: PlainObject = { ...settings(), when: true };
      if (await isValid(rest)) await driver().plan(enabled, rest);
    }
  });

  test("does not change the host during a plan or refresh", async () => {
    const list = `ls -laiRc '${root()}'`;
    const expectHostUnchanged = async (work: () => Promise<unknown>) => {
      // An apply deletes its records from the host when it ends, and here only the next phase ends it.
      await provider().begin?.();
      expect(await stage().shell(`${list} >'${root()}.before'`)).toBe(0);
      await work();
      expect(await stage().shell(`${list} | cmp - '${root()}.before'`)).toBe(0);
    };
    await expectHostUnchanged(() => driver().plan(undefined, settings()));
    const initial = await created();
    await expectHostUnchanged(async () => driver().plan(await driver().read(initial), edited()));
  });

  const isValid = async (plain: PlainObject): Promise<boolean> => {
    const schema = provider().schema.resources.get(row.type)!;
    if (Object.entries(schema.attributes).some(([name, { required }]) => required && !(name in plain)))
      return false;
    const config = fromPlain(normalizeSettings(schema, plain), schemaType(schema));
    return !hasErrors(await provider().validate(row.type, config));
  };
}

export function defineReplacementTests(fixture: ContractTestFixture): void {
  const { row, stage, provider, root, settings, isProven, provable, isRevoked, driver, created } = fixture;

  test.skipIf(row.another === undefined)(
    "E10, E11: replaces the object when its identity changes",
    async () => {
      // Delete any object left by an earlier test, because it would be adopted instead of created.
      await stage().shell(row.vanish?.(root()) ?? "true");
      const initial = await created();
      const another = { ...row.another!(root()), ssh: stage().ssh };
      const reports = provider().givesReasons;
      const before = (await driver().plan(initial, another)).requiresReplace.map(formatPath);
      const by = row.anotherBy ?? row.known!;
      expect(before).toEqual([by]);
      for (const [name, value] of Object.entries(row.otherIdentities ?? {})) {
        const { requiresReplace } = await driver().plan(initial, { ...settings(), [name]: value });
        expect(requiresReplace.map(formatPath)).toEqual([name]);
      }
      const later = { ...another, [by]: new Unknown() };
      for (const known of [another, { ...another, [by]: settings()[by]! }])
        expect(await driver().planTwice(initial, later, known)).toBe("create");
      const replaced = await driver().apply(initial, another);
      expect(replaced.diagnostics).toEqual([]);
      expect(replaced.decision.action).toBe("replace");
      expect(getAttribute(replaced.state, "revision")).not.toBe(getAttribute(initial.state, "revision"));
      expect((await driver().plan(await driver().read(replaced), another)).decision.action).toBe("none");
      if (!row.staysWhenRemoved || isRevoked(initial)) expect(await isProven()).toBe(false);
      await driver().apply(replaced, undefined);
      if (row.staysWhenRemoved) return;

      // An object that existed before Conn3x managed it stays through a replacement, unless it grants access.
      await created();
      const adopted = await created();
      const instead = await driver().apply(adopted, another);
      expect(instead.decision.action).toBe("replace");
      if (reports) expect(instead.decision.keeps).toBe(isRevoked(adopted) ? undefined : "there_before");
      expect(await isProven()).toBe(provable && !isRevoked(adopted));
      await driver().apply(instead, undefined);
      await driver().apply(initial, undefined);
    },
  );
}

export function defineFailureTests(fixture: ContractTestFixture): void {
  const { row, stage, provider, root, settings, driver, created } = fixture;

  test("R6: keeps the prior state when an apply fails", async () => {
    const initial = await driver().apply(undefined, settings());
    const down = { ...stage().ssh, port: 1, connect_timeout: 2 };
    const schema = provider().schema.resources.get(row.type)!;
    const plain = {
      ...(toPlain(initial.state) as PlainObject),
      ssh: normalizeSettings(schema.blocks.ssh!, down),
    };
    const removing = "on_remove" in schema.attributes ? { on_remove: "delete" } : {};
    const state = fromPlain({ ...plain, ...removing }, schemaType(schema));
    const stored = { ...initial, state };
    const removed = await driver().apply(stored, undefined);
    if (removed.diagnostics.length > 0) expect(removed.state).toEqual(state);
    if (row.edited === undefined || row.editedRunsNothing) return;
    const changed = await driver().apply(stored, { ...row.edited(root()), ssh: down });
    expect(changed.diagnostics).toMatchObject([{ severity: "error", summary: "Host is unreachable" }]);
    expect(changed.state).toEqual(state);
  });

  test("keeps the prior state and warns when the host is unreachable", async () => {
    const initial = await created();
    const unreachableLogin = { ...stage().ssh, port: 1, connect_timeout: 2 };
    const schema = provider().schema.resources.get(row.type)!;
    const plain = toPlain(initial.state) as PlainObject;
    const ssh = normalizeSettings(schema.blocks.ssh!, unreachableLogin);
    const moved: StoredInstance = {
      state: fromPlain({ ...plain, ssh }, schemaType(schema)),
      private: initial.private,
    };
    const read = await driver().read(moved);
    expect(read.state).toEqual(moved.state);
    const warning = { severity: "warning", summary: "Host is unreachable" };
    expect(read.diagnostics).toMatchObject(row.isNeverRead ? [] : [warning]);
    if (row.needsNoHost) return;
    const failed = await driver().apply(undefined, { ...settings(), ssh: unreachableLogin });
    expect(isNull(failed.state)).toBe(true);
    expect(failed.diagnostics).toMatchObject([{ severity: "error", summary: "Host is unreachable" }]);
  });
}
