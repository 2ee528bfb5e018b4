/** Tests rule C24 without `restore_on_failure`. The service `lab-web` serves its file, and fails to start if that contains "broken". */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { beforeEach, describe, expect, test, vi } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { openWorkspace, type Workspace } from "../../engines/workspace.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { conn3x, providerFile } from "../conn3x.ts";
import { renderHostBlocks } from "./interrupted-circuit.ts";

vi.setConfig({ testTimeout: 300_000 });

const step = (name: string, kind: string, body: string, more = "notify = [handler.restart]") =>
  `step "${name}" {\n${kind} {\n${body}\n}\n${more}\n}\n`;
const file = (name: string, path: string, content: string) =>
  step(name, "file", `path = "${path}"\ncontent = "${content}\\n"`);
const config = (content: string) => file("config", "/etc/lab-web/config", content);

describeLab("the default restore", () => {
  const lab = labHosts(1);
  const sh = async (command: string) => (await lab.hosts[0].must(command)).trim();
  const readService = () => sh("systemctl is-active lab-web; cat /etc/lab-web/config");
  const [engine] = findEngines();

  describe.runIf(engine).each(["embedded", "plain"])("under the %s engine", (runner) => {
    let workspace: Workspace;
    beforeEach(async () => {
      const directory = mkdtempSync(join(tmpdir(), "conn3x-restore-"));
      workspace = openWorkspace({
        engine: engine!,
        directory,
        files: {},
        provider: { directory: dirname(providerFile) },
      });
      await sh(`rm -rf /srv/app /var/lib/conn3x-restore; mkdir /srv/app; echo good >/etc/lab-web/config
systemctl reset-failed lab-web; systemctl restart lab-web`);
      return () => rmSync(directory, { recursive: true });
    });

    async function apply(status: number, steps: string, setting = "", ...options: string[]): Promise<string> {
      const handler = `handler "restart" {\nservice {\nname = "lab-web"\naction = "restart"\n}\n${setting}\n}\n`;
      workspace.write(
        "main.circuit.hcl",
        `circuit "web" {\n${renderHostBlocks(lab.lab, lab.hosts)}${steps}${handler}}\n`,
      );
      const args = ["apply", "-auto-approve", "-no-color", ...options];
      const own = await conn3x(workspace.directory, ...(runner === "plain" ? ["compile"] : args));
      const plain = runner === "plain" ? await workspace.run(args) : undefined;
      const output = own.output + (plain ? plain.stdout + plain.stderr : "");
      expect((plain ?? own).status, output).toBe(status);
      return output.replace(/[\s│]+/g, " ");
    }

    test.runIf(runner === "embedded")(
      "shows the diff of a restored file that never had a secret",
      async () => {
        await apply(0, config("first"));
        await apply(1, config("broken"));
        expect(await apply(0, config("fixed"))).toContain("- first + fixed");
      },
    );

    test("recovers an adopted service from its first edit, unless the handler opts out", async () => {
      const adopted = step("package", "package", 'name = "systemd"');
      const output = await apply(1, adopted + config("broken"));
      expect(output).toContain(
        "restored these files: /etc/lab-web/config They may give back access that the change removed.",
      );
      expect(output).not.toContain("cannot be restored");
      expect(await readService()).toBe("active\ngood");
      await apply(1, adopted + config("broken"), "restore_on_failure = false");
      expect(await readService()).toBe("failed\nbroken");
    });

    test("undoes half of a first edit", async () => {
      const failure = step("failure", "command", 'run = "false"', "");
      await apply(1, config("half") + failure + file("new", "/srv/app/new", "fine"));
      expect(await readService()).toBe("active\ngood");
    });

    test.runIf(runner === "embedded")(
      "a destroy deletes the old versions of a handler that has never run",
      async () => {
        const steps =
          config("better") +
          file("new", "/srv/app/new", "fine") +
          step("failure", "command", 'run = "false"', "");
        expect(await apply(1, steps, 'check {\ncommand { run = "true" }\n}')).not.toContain("restored");
        expect(await sh("ls /var/lib")).toContain("conn3x-restore");
        await apply(0, steps, "", "-destroy");
        expect(await sh("ls /var/lib")).not.toContain("conn3x-restore");
      },
    );

    test("does not start a stopped service with files that it has never used", async () => {
      await sh("systemctl stop lab-web");
      await apply(1, config("broken"));
      expect(await readService()).toBe("failed\nbroken");
    });

    test("keeps the files of an apply that has run a command, until the handler requests their restore", async () => {
      await apply(0, config("good"));
      const steps = config("broken") + step("migrate", "command", 'run = "true"', "");
      const name = runner === "plain" ? "a command step" : "web/migrate";
      const first = await apply(1, steps);
      expect(first).toContain(`may not suit the changes of ${name}`);
      expect(first).not.toContain("a command of an earlier apply");
      const second = await apply(1, steps);
      expect(second).toContain("may not suit the changes of an earlier command");
      expect(second).toContain("a command of an earlier apply");
      expect(await readService()).toBe("failed\nbroken");
      await apply(1, steps, "restore_on_failure = true");
      expect(await readService()).toBe("active\ngood");
    });

    test("keeps the files that follow a command handler", async () => {
      const migrate = 'handler "migrate" {\ncommand { run = "true" }\n}\n';
      const steps =
        step("first", "file", 'path = "/srv/app/code"\ncontent = "2"', "notify = [handler.migrate]") +
        config("broken").replace("notify", "depends_on = [handler.migrate]\nnotify");
      const name = runner === "plain" ? "a command handler" : "web/migrate";
      expect(await apply(1, steps + migrate)).toContain(`may not suit the changes of ${name}`);
      expect(await readService()).toBe("failed\nbroken");
    });

    test("a file that an absent step has replaced belongs to its step again after a revert", async () => {
      const original = file("site", "/srv/app/site", "fine") + config("good");
      await apply(0, original);
      for (const _ of [1, 2]) {
        await apply(1, step("site", "absent", 'path = "/srv/app/site"') + config("broken"));
        expect(await sh("cat /srv/app/site")).toBe("fine");
      }
      await apply(0, original);
      await apply(0, original, "", "-destroy");
      expect(await sh("ls /srv/app")).toBe("");
    });
  });
});
