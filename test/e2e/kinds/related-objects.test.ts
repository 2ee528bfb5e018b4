/** Tests steps whose outcome depends on another object: the holder of an ID, or a unit that starts a service. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { conn3xJson } from "../conn3x.ts";
import { step } from "../diagnostics/diagnostic-cases.ts";
import { renderHostBlocks } from "../faults/interrupted-circuit.ts";

describeLab("related objects", () => {
  const lab = labHosts(1);
  const must = (script: string) => lab.hosts[0]!.must(script);

  /** Returns a function that applies steps in a new directory, and returns the diagnostics as `SEVERITY CODE`. */
  function createProject() {
    const directory = mkdtempSync(join(tmpdir(), "conn3x-related-"));
    onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
    return async (steps: string) => {
      const circuit = `circuit "test" {\n${renderHostBlocks(lab.lab, [lab.hosts[0]!])}${steps}}\n`;
      writeFileSync(join(directory, "main.circuit.hcl"), circuit);
      const { diagnostics } = await conn3xJson(directory, "apply", "-auto-approve");
      return diagnostics.map(({ severity, code }) => `${severity} ${code}`);
    };
  }

  test.each([
    ["user", "uid", "passwd", 3100],
    ["group", "gid", "group", 3200],
  ])("a renamed %s keeps its %s only if the old one is deleted", async (kind, id, database, number) => {
    const apply = createProject();
    const account = (name: string, onRemove: string) =>
      step("account", kind, `name = "${name}${id}"; ${id} = ${number}; on_remove = "${onRemove}"`);
    expect(await apply(account("old", "delete"))).toEqual([]);
    expect(await apply(account("new", "delete"))).toEqual([]);
    expect(await must(`getent ${database} ${number}`)).toMatch(/^new/);
    expect(await apply(account("new", "keep"))).toEqual([]);
    expect(await apply(account("third", "keep"))).toEqual([`error ${id}-in-use`]);
  });

  test("stopping a service warns only while a unit can start it again", async () => {
    const apply = createProject();
    await must(`cd /etc/systemd/system
printf '[Service]\\nExecStart=/bin/sleep 1000\\n' >pipe.service
printf '[Socket]\\nListenFIFO=/run/pipe\\n' >pipe.socket
systemctl daemon-reload; systemctl start pipe.socket pipe.service`);
    const stop = (name: string) => step(name, "service", `name = "pipe.${name}"; running = false`);
    expect(await apply(stop("service"))).toEqual(["warning command-warning"]);
    expect(await createProject()(stop("socket") + stop("service"))).toEqual([]);
    await must("systemctl start pipe.socket pipe.service");
    expect(await apply(stop("socket") + stop("service"))).toEqual([]);
  });
});
