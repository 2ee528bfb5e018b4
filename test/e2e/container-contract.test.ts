/** Runs the life cycles of the contract suite on Alpine, or on the image that `CONN3X_TEST_IMAGE` names. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { createProvider } from "../../src/core/create-provider.ts";
import { createSessionPool } from "../../src/host/ssh/session-pool.ts";
import { createDriver } from "../../src/sdk/testing/engine-simulator.ts";
import { defineContractTests } from "../../src/sdk/testing/lifecycle.ts";
import type { PlainObject } from "../../src/values/plain-data.ts";
import { alpineCases, selectImageCases } from "../contract/container-cases.ts";
import { contracts } from "../contract/kinds.ts";
import { checkLabRequirements } from "../support/lab/available.ts";
import { listImagePrograms, selectedImage, startContainerHost } from "../support/lab/container-host.ts";
import { describeLab } from "../support/lab/for-tests.ts";

// Vitest also runs the body of a skipped suite, so the image must not be opened there.
const programs = checkLabRequirements() === undefined ? await listImagePrograms() : new Set<string>();

describeLab(selectedImage ?? "Alpine", () => {
  let host: Awaited<ReturnType<typeof startContainerHost>>;
  beforeAll(async () => {
    host = await startContainerHost(programs);
    return host.remove;
  });

  const cases = [...selectImageCases(programs), ...(selectedImage ? [] : alpineCases)];
  defineContractTests(() => host, cases, { isRepeated: () => true });

  if (selectedImage) return;
  test("the list of tested hosts names the kinds that have no case", () => {
    const page = readFileSync(join(import.meta.dirname, "../../docs/reference/hosts.md"), "utf8");
    const untested = [...contracts.keys()].filter((type) => !cases.some((row) => row.type === type));
    expect(/not tested on Alpine:([^.]*)/.exec(page)![1]!.match(/\w+/g)).toEqual(
      untested.map((type) => type.replace("conn3x_", "")).sort(),
    );
  });

  describe("apk and OpenRC", () => {
    /** Returns the details of the diagnostics of an apply, or else those of the next refresh, which must find no drift. */
    async function applyAndRefresh(kind: string, settings: PlainObject): Promise<string[]> {
      const provider = createProvider({ sessions: createSessionPool() });
      onTestFinished(() => provider.close());
      const driver = createDriver(provider, `conn3x_${kind}`);
      const config = { ...settings, ssh: host.ssh };
      const applied = await driver.apply(undefined, config);
      if (applied.diagnostics.length > 0) return applied.diagnostics.map(({ detail }) => detail);
      const refreshed = await driver.read(applied);
      expect((await driver.plan(refreshed, config)).decision.action).toBe("none");
      return refreshed.diagnostics.map(({ detail }) => detail);
    }

    test("accepts a name that an installed package provides", async () => {
      expect(await applyAndRefresh("package", { name: "cmd:sudo" })).toEqual([]);
    });

    test("holds a package at its version", async () => {
      expect(await applyAndRefresh("package", { name: "conn3x-lib", version: "1.0-r0", hold: true })).toEqual(
        [],
      );
      expect(
        await host.must("apk upgrade -q; cat /usr/share/conn3x-lib/version; apk add -q conn3x-lib"),
      ).toBe("1.0-r0\n");
    });

    test("fails if a supervised service exits right after its start", async () => {
      await host.must(
        "sed s,/bin/sleep,/bin/false, /etc/init.d/lab-web >/etc/init.d/bad; chmod 755 /etc/init.d/bad",
      );
      expect(await applyAndRefresh("service", { name: "bad", running: true })).toEqual([
        expect.stringContaining("no longer running"),
      ]);
    });

    test.each([
      ["rc-service crond stop", "is not running"],
      ["rc-service crond start; rc-update del crond default || :", "is not enabled"],
    ])("warns that a cron job will not run after %s", async (script, problem) => {
      await host.must(script);
      const job = { name: "idle", crontab: "root", schedule: "@daily", command: "true" };
      expect(await applyAndRefresh("cron", job)).toContainEqual(expect.stringContaining(problem));
    });
  });
});
