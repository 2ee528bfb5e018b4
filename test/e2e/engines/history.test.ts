/** Tests that every engine logs its changes in the journal of the host, and that the history has the same run ID. */
import { join } from "node:path";
import { describe, expect, test, vi } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { openWorkspace } from "../../engines/workspace.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createWebFixture } from "../../support/web-fixture.ts";
import { conn3x } from "../conn3x.ts";

describeLab("the system log of a host", () => {
  const lab = labHosts(2);
  const { directory, write, hosts, web } = createWebFixture(lab);
  const engines = findEngines();
  const run = async (...args: readonly string[]): Promise<string> => {
    const { status, output } = await conn3x(directory(), ...args);
    expect(status, output).toBe(0);
    return output;
  };
  const readJournal = async (): Promise<readonly string[]> =>
    (await hosts()[1].must("journalctl -q -t conn3x -o cat")).split("\n").filter((line) => line !== "");
  const waitForLog = (check: () => Promise<void>) => vi.waitFor(check, { timeout: 30_000, interval: 200 });

  /** Expects that the newest run changed these steps on the second host, according to the history and the journal. */
  const expectChanges = async (action: string, steps: readonly string[]): Promise<void> => {
    const { id, user, machine, changes } = JSON.parse(
      await run("history", "show", "latest", "-json", "-host=web2"),
    );
    const recorded = changes.filter((change: { action: string }) => change.action !== "forget");
    expect(recorded.map(({ step }: { step: string }) => step).sort()).toEqual(steps);
    await waitForLog(async () => {
      const lines = (await readJournal()).filter((line) => line.includes(id));
      expect(lines.map((line) => line.replace(/ type=\w+/, "")).sort()).toEqual(
        steps.map((step) => `run=${id} user=${user}@${machine} action=${action} step=${step}`),
      );
    });
  };

  describe.each(["embedded", ...engines.map(({ program }) => program)])("with -engine=%s", (engine) => {
    test("names the run, the user and each step that changed the host", async () => {
      write(web());
      const files = ["web/note", 'web/pages["a"]', 'web/pages["b"]'];
      await run("apply", "-auto-approve", `-engine=${engine}`);
      await expectChanges("apply", [...files, "web/restart"]);
      await hosts()[1].must("echo edited >/srv/page-b");
      await run("apply", "-auto-approve", `-engine=${engine}`);
      await expectChanges("apply", ['web/pages["b"]']);
      await run("destroy", "-auto-approve", `-engine=${engine}`);
      await expectChanges("remove", files);
    });
  });

  test.for(engines)("names the resource type under plain $name", async (engine) => {
    write(web());
    await run("compile");
    const before = (await readJournal()).length;
    const provider = { directory: join(import.meta.dirname, "../../../dist/provider") };
    const applied = await openWorkspace({ engine, directory: directory(), files: {}, provider }).apply();
    expect(applied.status, applied.stderr).toBe(0);
    await waitForLog(async () => {
      const lines = (await readJournal()).slice(before);
      expect(lines.map((line) => line.replace(/^run=[0-9a-f]{12} user=\S+ /, "")).sort()).toEqual([
        "action=apply type=conn3x_command_action",
        ...Array(3).fill("action=apply type=conn3x_file"),
      ]);
    });
  });

  test.for([
    ["hangs", "echo noise; exec sleep 1000"],
    ["fails", "echo noise >&2; exit 1"],
  ])("a logger that %s does not affect the run", async ([, script], { onTestFinished }) => {
    await hosts()[1].must(
      `cd /usr/local/bin; printf '#!/bin/sh\\necho $$ >>/run/loggers; ${script}' >logger; chmod 755 logger`,
    );
    onTestFinished(async () => {
      await hosts()[1].must("kill $(cat /run/loggers) 2>/dev/null; rm /usr/local/bin/logger /run/loggers");
    });
    write(web());
    expect(await run("apply", "-auto-approve")).not.toContain("noise");
  });
});
