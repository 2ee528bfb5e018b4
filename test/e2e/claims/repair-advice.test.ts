/** Follows the advice of an external engine for a service that fails to start before the step that corrects its configuration. */
import { expect, test } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { conn3x } from "../conn3x.ts";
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

  test.each(findEngines().slice(0, 1))(
    "is repaired by the suggested command under $name",
    async ({ program }) => {
      const engine = `-engine=${program}`;
      const { run, directory } = createStepRunner(lab, handler);
      await run(steps, `apply -auto-approve ${engine}`, 1);
      const { output } = await conn3x(directory, "apply", "-auto-approve", engine);
      const command = /^ {2}conn3x (apply -step=\w+\/conf)$/m.exec(output)?.[1];
      expect(command, output).toBeDefined();
      await run(steps, `${command} -auto-approve`);
      expect(await lab.hosts[0]!.must("systemctl is-active app")).toBe("active\n");
      await run(steps, `apply -auto-approve ${engine}`);
      await run(steps, `plan -detailed-exitcode ${engine}`);
    },
  );
});
