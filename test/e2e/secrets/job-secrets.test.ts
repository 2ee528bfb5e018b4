/** Checks that other users of a host cannot read a sensitive value of a cron job, a timer or a unit. */
import { beforeAll, expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { step } from "../diagnostics/diagnostic-cases.ts";
import { canary, useHostCanaries } from "./host-canaries.ts";

const odd = ` a"b\\\\c$HOME %n ü # \\`;
const environment = `environment = { TOKEN = var.pw, ODD = ${JSON.stringify(odd)} }`;
const cron = 'name = "job"; schedule = "@daily"';
const timer = 'name = "job"; on_calendar = "yearly"';
const record = 'command = "umask 077 && printenv TOKEN ODD >/tmp/received"';

const jobs = [
  {
    title: "cron job",
    steps: step("a", "cron", `${cron}; user = "daemon"; ${record}; ${environment}`),
    file: "/etc/cron.d/job",
    // Cron runs @reboot jobs when it starts without this file.
    start: "sed -i s/@daily/@reboot/ /etc/cron.d/job; rm -f /run/crond.reboot; systemctl restart cron",
  },
  {
    title: "timer",
    steps: step("a", "timer", `${timer}; user = "daemon"; ${record}; ${environment}`),
    file: "/etc/systemd/system/job.service-environment",
    start: "systemctl start job.service",
  },
  {
    title: "user's timer",
    steps: step("a", "timer", `${timer}; user_scope = "alice"; ${record}; ${environment}`),
    file: "/home/alice/.config/systemd/user/job.service-environment",
    start:
      "runuser -u alice -- env XDG_RUNTIME_DIR=/run/user/$(id -u alice) systemctl --user start job.service",
  },
];

describeLab("the secrets of jobs and units", () => {
  const { must, createProject, findCanary } = useHostCanaries(labHosts(1));
  beforeAll(async () => {
    await must("apt-get install -qy cron libpam-systemd; useradd -m alice; chmod 755 /home/alice");
  }, 300_000);

  test.each(jobs)("reach a $title through a private file", { timeout: 120_000 }, async (job) => {
    const { run, edit } = createProject(job.steps);
    expect(await findCanary(() => run("apply -auto-approve"))).toEqual([]);
    expect(await run("plan -detailed-exitcode")).not.toContain("secret-exposed");
    const received = await must(`rm -f /tmp/received; ${job.start}
timeout 20 sh -c 'until [ -s /tmp/received ]; do sleep 0.1; done'; cat /tmp/received; rm /tmp/received`);
    expect(received.trimEnd()).toBe(`${canary}\n${odd}`);

    await run("apply -auto-approve");
    await must(`chmod 644 ${job.file}`);
    expect(await run("plan")).toMatch(/1 to update|every user of the host can read/);
    await must(`chmod 600 ${job.file}`);
    for (const drift of ["sed -i s/C4nary/Dr1fted/", "rm"]) {
      await run("apply -auto-approve");
      await must(`${drift} ${job.file}`);
      expect(await run("plan -detailed-exitcode", 2)).not.toMatch(/-of-the-host/);
    }
    edit(canary, `${canary}-2`);
    expect(await findCanary(() => run("apply -auto-approve"))).toEqual([]);
    expect(await must(`cat ${job.file}`)).toContain(`${canary}-2`);
    await run("destroy -auto-approve");
    await must(`test ! -e ${job.file}`);
  });

  test.each(jobs)(
    "stay in the public file of a $title until it is written",
    { timeout: 120_000 },
    async (job) => {
      const { run, edit } = createProject(job.steps.replace("var.pw", "nonsensitive(var.pw)"));
      await run("apply -auto-approve");
      edit("nonsensitive(var.pw)", "var.pw");
      expect(await findCanary(() => run("apply -auto-approve"))).not.toEqual([]);
      expect(await run("plan -detailed-exitcode")).toContain("apply with -replace");
      expect(await findCanary(() => run("apply -auto-approve -replace=test/a"))).toEqual([]);
      expect(await run("plan -detailed-exitcode")).not.toContain("secret-exposed");

      edit("var.pw", '"public"');
      await run("apply -auto-approve");
      expect(await must(`find ${job.file} -perm 600 2>/dev/null || true`)).toBe("");
      edit('"public"', "var.pw");
      expect(await findCanary(() => run("apply -auto-approve"))).toEqual([]);
      await run("destroy -auto-approve");
    },
  );

  const unit =
    'name = "job.service"; content = "[Service]\\nExecStart=/bin/sleep 999\\nEnvironment=A=${var.pw}\\n"';

  test.each([
    ["cron", `${cron}; command = "report \${var.pw}"`, '"environment"'],
    ["cron", `${cron}; crontab = "root"; command = "report \${var.pw}"`, '"secret_content"'],
    ["timer", `${timer}; command = "report \${var.pw}"`, '"environment"'],
    ["timer", `${timer}; command = "true"; description = var.pw`, "nonsensitive()"],
    ["systemd_unit", unit, "EnvironmentFile="],
  ])("are refused in %s { %s }", { timeout: 60_000 }, async (kind, settings, advice) => {
    const { run } = createProject(step("a", kind, settings));
    const leaks = await findCanary(async () => expect(await run("apply -auto-approve", 1)).toContain(advice));
    expect(leaks).toEqual([]);
  });

  test("do not keep an existing unit from starting", { timeout: 60_000 }, async () => {
    const settings = `${unit.replace("var.pw", "nonsensitive(var.pw)")}; running = true`;
    const { run, edit } = createProject(step("a", "systemd_unit", settings));
    await run("apply -auto-approve");
    edit("nonsensitive(var.pw)", "var.pw");
    await must("systemctl stop job.service");
    expect(await run("apply -auto-approve")).toContain("EnvironmentFile=");
    await must("systemctl is-active job.service");
    await run("destroy -auto-approve");
  });
});
