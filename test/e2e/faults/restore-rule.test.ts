/** Tests which work keeps a handler from restoring its files (rule C24). The oracle is nginx, with the README's example. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, beforeEach, expect, test, vi } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { cliFile, conn3x } from "../conn3x.ts";
import { renderHostBlocks } from "./interrupted-circuit.ts";

vi.setConfig({ testTimeout: 300_000 });

const path = "/etc/nginx/conf.d/gzip.conf";
const good = "gzip_comp_level 5;";
const typo = "gzip_comp_levl 6;";
const gzip = (content: string, notify = "handler.restart") =>
  `step "gzip" {\nfile {\npath = "${path}"\ncontent = "${content}\\n"\n}\nnotify = [${notify}]\n}\n`;
const restart = (more = "") =>
  `handler "restart" {\nservice {\nname = "nginx"\naction = "restart"\n}\n${more}\n}\n`;
const command = (run: string, settings = "", more = "") =>
  `step "work" {\ncommand {\nrun = "${run}"\n${settings}\n}\n${more}\n}\n`;
const commandHandler = (run: string) => `handler "first" {\ncommand { run = "${run}" }\n}\n`;
const both = "handler.first, handler.restart";
const drain = `maintenance "lb" {
before "drain" {\ncommand { run = "echo drain >>/srv/app/log" }\n}
after "enable" {\ncommand { run = "echo enable >>/srv/app/log" }\n}
}\n`;

describeLab("the rule for restoring files", () => {
  const lab = labHosts(2);
  const sh = async (command: string, index: 0 | 1 = 0) => (await lab.hosts[index].must(command)).trim();
  const readNginx = (index: 0 | 1 = 0) => sh(`systemctl is-active nginx; cat ${path}`, index);
  const engines = [
    { name: "the embedded engine", options: [] },
    ...findEngines()
      .slice(0, 1)
      .map(({ name, program }) => ({ name, options: [`-engine=${program}`] })),
  ];
  let directory: string;

  beforeAll(async () => {
    for (const index of [0, 1] as const) await sh("apt-get update; apt-get install -y nginx-light", index);
  }, 300_000);
  beforeEach(async () => {
    directory = mkdtempSync(join(tmpdir(), "conn3x-rule-"));
    for (const index of [0, 1] as const)
      await sh(
        `rm -rf /var/lib/conn3x-restore /srv/app /etc/nginx/conf.d/*; mkdir /srv/app; echo '${good}' >${path}
systemctl reset-failed nginx; systemctl restart nginx`,
        index,
      );
    return () => rmSync(directory, { recursive: true });
  });

  const circuit = (name: string, body: string, hosts = 1) =>
    `circuit "${name}" {\n${renderHostBlocks(lab.lab, lab.hosts.slice(0, hosts))}${body}}\n`;
  const web = (body: string, hosts = 1) => circuit("web", body, hosts);
  const configure = (text: string) => writeFileSync(join(directory, "main.circuit.hcl"), text);
  async function apply(status: number, text: string, ...options: string[]): Promise<string> {
    configure(text);
    const result = await conn3x(directory, "apply", "-auto-approve", "-no-color", ...options);
    expect(result.status, result.output).toBe(status);
    return result.output.replace(/[\s│]+/g, " ");
  }

  test.each<[string, () => string]>([
    ["a new package", () => web(`step "jq" {\npackage { name = "jq" }\n}\n${gzip(typo)}${restart()}`)],
    ["daemon-reload", () => web(gzip(typo, both) + commandHandler("systemctl daemon-reload") + restart())],
    ["a failing nginx -t", () => web(gzip(typo) + command("nginx -t") + restart())],
    [
      "a command that failed",
      () => web(command("false", "", "ignore_errors = true") + gzip(typo) + restart()),
    ],
    ["a skipped command", () => web(command("true", 'creates = "/etc"') + gzip(typo) + restart())],
    ["a command without a change", () => web(command("true", 'changed_when = "x"') + gzip(typo) + restart())],
    ["a command of another circuit", () => circuit("db", command("true")) + web(gzip(typo) + restart())],
    ["a later command handler", () => web(gzip(typo, both) + restart() + commandHandler("true"))],
  ])("nginx runs with the old file despite %s", async (_, render) => {
    await apply(1, render());
    expect(await readNginx()).toBe(`active\n${good}`);
  });

  test.each(engines)("nginx runs with the old file despite a drain, under $name", async ({ options }) => {
    await apply(0, web(gzip(good) + drain + restart()), ...options);
    await sh("rm -f /srv/app/log");
    const output = await apply(1, web(gzip(typo) + drain + restart()), ...options, "-format=markdown");
    expect(output).not.toContain("keeps the new files");
    expect(await sh("cat /srv/app/log")).toMatch(/^drain/);
    expect(await readNginx()).toBe(`active\n${good}`);
    expect(output).toMatch(/gzip.*restored after a failure/);
    const [, id] = (await conn3x(directory, "history", "-no-color")).output.match(/\b([\da-f]{12})\b/)!;
    expect((await conn3x(directory, "history", "show", "-no-color", id!)).output).toMatch(
      /gzip.*update +restored/,
    );
  });

  test.each<[string, () => string]>([
    ["a command", () => web(command("true") + gzip(typo) + restart())],
    ["an earlier command handler", () => web(gzip(typo, both) + commandHandler("true") + restart())],
    [
      "a command of a circuit that it depends on",
      () =>
        circuit("db", command("true")) +
        circuit("other", "") +
        web(`depends_on = [circuit.db]\n${gzip(typo)}${restart()}`),
    ],
  ])("the plan announces that the new file stays after %s", async (_, render) => {
    expect(await apply(1, render())).toMatch(/keeps the new files if it fails.*so the new files stay/);
    expect(await readNginx()).toBe(`failed\n${typo}`);
  });

  test("correcting a typo copies the restored file only if someone has edited it", async () => {
    await apply(0, web(gzip(good) + restart()));
    await sh("rm -rf /var/lib/conn3x-copies");
    expect(await apply(1, web(gzip(typo) + restart()))).toContain("0 of 1 host changed. 1 restored after");
    await apply(0, web(gzip("gzip_comp_level 6;") + restart()));
    expect(await sh("ls /var/lib")).not.toContain("conn3x-copies");
    await apply(1, web(gzip(typo) + restart()));
    await sh(`echo '# hot-fix' >>${path}`);
    await apply(0, web(gzip(good) + restart()));
    expect(await sh("cat /var/lib/conn3x-copies/*")).toContain("# hot-fix");
  });

  test("a command that is killed keeps the new file", async () => {
    await apply(1, web(gzip(typo) + command("kill -KILL $$") + restart()));
    expect(await readNginx()).toBe(`active\n${typo}`);
  });

  test("a successful apply leaves no record, so the next typo is restored", async () => {
    await apply(0, web(command("true") + gzip("gzip_comp_level 4;") + restart()));
    await apply(0, web(command("echo") + gzip("gzip_comp_level 4;") + restart()));
    expect(await sh("ls /var/lib")).not.toContain("conn3x-restore");
    await apply(1, web(command("echo") + gzip(typo) + restart()));
    expect(await readNginx()).toBe("active\ngzip_comp_level 4;");
  });

  test.each(engines)(
    "a migration is remembered on each host after a kill and a reboot, under $name",
    async ({ options }) => {
      await apply(0, web(gzip(good) + restart(), 2), ...options);
      const migrate = command("touch /srv/app/schema", 'creates = "/srv/app/schema"', "run_once = true");
      const wait = 'step "wait" {\nwait_for { path = "/srv/app/go" }\n}\n';
      const verify = 'verify {\ncommand { run = "grep -q 5 /etc/nginx/conf.d/gzip.conf" }\n}';
      const deployment = web(migrate + wait + gzip("gzip_comp_level 9;") + restart(verify), 2);
      configure(deployment);
      const child = spawn(process.execPath, [cliFile, "apply", "-auto-approve", ...options], {
        cwd: directory,
        stdio: "ignore",
        detached: true,
      });
      const exited = once(child, "exit");
      try {
        await expect.poll(() => sh("ls /srv/app"), { timeout: 120_000 }).toContain("schema");
      } finally {
        process.kill(-child.pid!, "SIGKILL");
      }
      await exited;
      await lab.hosts[0].reboot();
      for (const index of [0, 1] as const) await sh("touch /srv/app/go; systemctl start nginx", index);
      expect(await apply(1, deployment, ...options)).toContain("so the new files stay");
      for (const index of [0, 1] as const) expect(await readNginx(index)).toBe("active\ngzip_comp_level 9;");
    },
  );

  test("a new database password keeps only a file that contains it", async () => {
    await sh("DEBIAN_FRONTEND=noninteractive apt-get install -y postgresql; systemctl start postgresql");
    const render = (password: string, content: string) =>
      web(
        `step "role" {\npostgresql_role {\nname = "shop"\npassword = "${password}"\n}\n}\n${gzip(content)}${restart()}`,
      );
    await apply(0, render("first-word", good));
    await apply(1, render("second-word", typo));
    expect(await readNginx()).toBe(`active\n${good}`);
    expect(await apply(1, render("third-word", `${typo} # third-word`))).toContain("changes of web/role");
    expect(await readNginx()).toBe(`failed\n${typo} # third-word`);
  });

  test.each(engines)("the new file returns if the old one fails too, under $name", async ({ options }) => {
    await sh("echo 'gzip_comp_level 1;' >/etc/nginx/conf.d/other.conf");
    const output = await apply(1, web(gzip(typo) + restart()), ...options);
    expect(output).toMatch(
      /The old files failed too.*directive is duplicate.*The new files are back: \/etc\/nginx\/conf.d\/gzip.conf/,
    );
    expect(await readNginx()).toBe(`failed\n${typo}`);
    await sh("rm /etc/nginx/conf.d/other.conf");
    await apply(1, web(gzip(typo) + restart()), ...options);
    expect(await readNginx()).toBe(`active\n${good}`);
  });
});
