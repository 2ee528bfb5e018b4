/** Tests rule C19 by discarding the result of an apply. Each call uses a new provider, as OpenTofu does. */
import { beforeEach, describe, expect, test } from "vitest";
import { createProvider } from "../../../src/core/index.ts";
import { createSessionPool } from "../../../src/host/ssh/index.ts";
import {
  createDriver,
  type EngineSimulator,
  type StoredInstance,
} from "../../../src/sdk/testing/engine-simulator.ts";
import { getFields } from "../../../src/values/nested-values.ts";
import type { PlainObject } from "../../../src/values/plain-data.ts";
import { isNull } from "../../../src/values/value.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createKindFixture } from "../kind-fixture.ts";

const getRevision = ({ state }: StoredInstance) => getFields(state)!.get("revision")!.data;

type Engine = "standalone" | "embedded";

async function inNewRun<T>(
  kind: string,
  engine: Engine,
  task: (driver: EngineSimulator) => Promise<T>,
): Promise<T> {
  const provider = createProvider({ sessions: createSessionPool(), engine });
  return task(createDriver(provider, `conn3x_${kind}`))
    .finally(provider.confirmApply)
    .finally(() => provider.close());
}

describeLab("change records", () => {
  const { host, ssh } = createKindFixture();
  const apply = (
    kind: string,
    settings: PlainObject | undefined,
    stored?: StoredInstance,
    engine: Engine = "standalone",
  ) =>
    inNewRun(kind, engine, async (driver) => {
      const read = stored && (await driver.read(stored));
      return driver.apply(
        read && !isNull(read.state) ? read : undefined,
        settings && { ssh: ssh(), ...settings },
      );
    });
  const listRecords = async () =>
    (await host().exec("find /var/lib/conn3x-changes /var/tmp/conn3x-changes.* -printf '%y %u %m,'")).stdout;
  const path = "/home/deploy/conf";
  beforeEach(() => host().must(`rm -rf ${path} /var/*/conn3x-changes*`));

  describe.each([
    ["an edited file", "root", "file", { path, content: "a" }, `echo b >${path}`],
    ["a deleted file", "deploy", "file", { path, content: "a" }, `rm ${path}`],
    ["a failing guard", "root", "command", { run: `touch ${path}`, unless: `test -e ${path}` }, `rm ${path}`],
  ])("after the lost repair of %s by %s", (_, user, kind, given, drift) => {
    test("the step gets one new revision, and its removal deletes its only record", async () => {
      const settings = { ...given, ssh: ssh({ become: user === "root" }) };
      const saved = await apply(kind, settings);
      await host().must(drift);
      await apply(kind, settings, saved);
      // The first recovery is lost too.
      await apply(kind, settings, saved);
      const recovered = await apply(kind, settings, saved);
      expect(getRevision(recovered)).not.toBe(getRevision(saved));
      expect((await apply(kind, settings, recovered)).decision.action).toBe("none");
      expect(await listRecords()).toBe(`d ${user} 700,f ${user} 600,`);
      await apply(kind, undefined, recovered);
      expect(await listRecords()).toBe("");
    });
  });

  test.each(["standalone", "embedded"] as const)(
    "the %s engine finds the lost repair of a file that the embedded engine created",
    async (engine) => {
      const settings = { path, content: "a" };
      const saved = await apply("file", settings, undefined, "embedded");
      await host().must(`rm ${path}`);
      await apply("file", settings, saved);
      const recovered = await apply("file", settings, saved, engine);
      expect(getRevision(recovered)).not.toBe(getRevision(saved));
      expect((await apply("file", settings, recovered)).decision.action).toBe("none");
    },
  );

  test("a lost repair that has made its own live condition false gets a new revision", async () => {
    const settings = { path, content: "a", live_when: true, when: true };
    const saved = await apply("file", settings);
    await host().must(`rm ${path}`);
    await apply("file", settings, saved);
    await apply("file", { ...settings, when: false }, saved);
    const recovered = await apply("file", { ...settings, when: false }, saved);
    expect(getRevision(recovered)).not.toBe(getRevision(saved));
    expect(await host().must(`cat ${path}`)).toBe("a");
  });

  test("an identical command in a later run does not repeat the first one", async () => {
    const first = await apply("command", { run: "true" });
    await apply("command", { run: "true" });
    await apply("command", { run: "true", unless: "false" });
    expect((await apply("command", { run: "true" }, first)).decision.action).toBe("none");
  });

  test("an update that fails validation leaves no pending change", async () => {
    const settings = { path, content: "a", validate: "grep -q a %s" };
    const failed = await apply("file", { ...settings, content: "b" }, await apply("file", settings));
    expect(failed.diagnostics).toMatchObject([{ severity: "error" }]);
    expect((await apply("file", settings, failed)).decision.action).toBe("none");
  });

  test("ignores directories and links that another user has prepared", async () => {
    await host().must(`install -d -o deploy -m 700 /srv/victim
su plain -c 'mkdir -m 777 /var/tmp/conn3x-changes.000000; ln -s /srv/victim /var/tmp/conn3x-changes.000001'`);
    await apply("file", { path, content: "a", ssh: ssh({ become: false }) });
    expect(await host().must("find /srv/victim /var/tmp/conn3x-changes.000000 -type f")).toBe("");
    expect(await listRecords()).toContain("d deploy 700,f deploy 600,");
  });
});
