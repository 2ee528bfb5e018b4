/** Tests that a restart is skipped, and counts as done, if the configuration stops or removes its unit (C20). */
import { expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { conn3x } from "../conn3x.ts";
import { createStepRunner, type Steps } from "./step-runner.ts";

const handler = 'handler "notified" {\nservice {\nname = "app"\naction = "restart"\n}\n}';
const unit = String.raw`name = "app.service"; content = "[Service]\nExecStart=/bin/sleep 1000\n"`;
const conf = 'path = "/etc/app.conf"; content = "x"';

describeLab("a restart handler", () => {
  const lab = labHosts(1);

  test("neither starts a stopped unit nor fails on a removed one", async () => {
    const { run, directory } = createStepRunner(lab, handler);
    async function expectSkip(steps: Steps, reason: string) {
      await run(steps, "plan -out=saved");
      for (const command of ["show", "apply"]) {
        const { status, output } = await conn3x(directory, command, "saved");
        expect(status, output).toBe(0);
        expect(output.replace(/\s+/g, " ")).toContain(command === "apply" ? `Skipped (${reason})` : reason);
      }
      expect(await lab.hosts[0]!.must("systemctl is-active app || :")).toBe("inactive\n");
      await run(steps, "plan -detailed-exitcode");
    }
    await expectSkip(
      {
        unit: ["systemd_unit", unit],
        conf: ["file", conf],
        app: ["service", 'name = "app"; running = false'],
      },
      "the configuration stops the service",
    );
    const removed: Steps = { unit: ["systemd_unit", unit, "when = false"] };
    await expectSkip({ ...removed, conf: ["file", conf, "when = false"] }, "the service does not exist");
    await expectSkip({ ...removed, conf: ["file", conf] }, "the service does not exist");
  });

  test("is skipped if systemd still runs a unit whose file has been removed", async () => {
    const { run } = createStepRunner(lab, handler);
    const file = unit.replace('name = "', 'path = "/etc/systemd/system/');
    const steps = (meta: string): Steps => ({
      file: ["file", file, meta],
      app: ["service", 'name = "app"; running = true', meta],
    });
    const readPid = () => lab.hosts[0]!.must("systemctl show -p MainPID app");
    await run(steps(""), "apply -auto-approve");
    const pid = await readPid();
    await run(steps("when = false"), "apply -auto-approve");
    expect(await readPid()).toBe(pid);
    await run(steps("when = false"), "plan -detailed-exitcode");
  });
});
