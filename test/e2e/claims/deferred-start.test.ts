/** Tests the first apply of a service that cannot start before a later step has written its configuration. */
import { expect, test } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createStepRunner, type Steps } from "./step-runner.ts";

const handler = 'handler "notified" {\nservice {\nname = "app.service"\naction = "restart"\n}\n}';
const unit = String.raw`[Service]\nExecStartPre=/bin/grep -q good /etc/app.conf\nExecStart=/bin/sleep 1000\n`;
const steps: Steps = {
  unit: ["systemd_unit", `name = "app.service"; content = "${unit}"`],
  app: ["service", 'name = "app"; running = true'],
  conf: ["file", 'path = "/etc/app.conf"; content = "good"'],
};

describeLab("a service that cannot start without a later step", () => {
  const lab = labHosts(1);

  test.each(findEngines().slice(0, 1))("is started by its handler under $name", async ({ program }) => {
    const engine = `-engine=${program}`;
    const { run } = createStepRunner(lab, handler);
    const diagnostics = await run(steps, `apply -auto-approve ${engine}`);
    expect(diagnostics).toMatchObject([{ code: "service-start-deferred" }]);
    expect(await lab.hosts[0]!.must("systemctl is-active app")).toBe("active\n");
    await run(steps, `plan -detailed-exitcode ${engine}`);
  });
});
