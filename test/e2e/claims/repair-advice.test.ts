/** Follows the advice for a service that fails before a later step creates its unit, which no handler can make up for. */
import { expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { conn3x } from "../conn3x.ts";
import { createStepRunner, type Steps } from "./step-runner.ts";

const handler = 'handler "notified" {\nservice {\nname = "app.service"\naction = "restart"\n}\n}';
const unit = "/etc/systemd/system/app.service";
const install = `{ echo '[Service]'\\necho 'ExecStart=/bin/sleep 1000'\\n} >${unit} && systemctl daemon-reload`;
const steps: Steps = {
  // An earlier command might install the service, so the plan succeeds.
  prepare: ["command", 'run = "touch /srv/prepared"; creates = "/srv/prepared"'],
  app: ["service", 'name = "app"; running = true'],
  install: ["command", `run = "${install}"; creates = "${unit}"`],
};

describeLab("a service that does not exist before a later step", () => {
  const lab = labHosts(1);

  test("is repaired by the suggested command", async () => {
    const { run, directory } = createStepRunner(lab, handler);
    await run(steps, "plan");
    const { output } = await conn3x(directory, "apply", "-auto-approve");
    const command = /^ {2}conn3x (apply -step=\w+\/install)$/m.exec(output)?.[1];
    expect(command, output).toBeDefined();
    await run(steps, `${command} -auto-approve`);
    await run(steps, "apply -auto-approve");
    expect(await lab.hosts[0]!.must("systemctl is-active app")).toBe("active\n");
    await run(steps, "plan -detailed-exitcode");
  });
});
