/** Removes steps together with their `service` handlers (rule C22). The service lists the files that it loads. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { conn3x } from "../conn3x.ts";
import {
  createProject,
  labHostsPerTest,
  listRunners,
  renderCircuit,
  renderLogin,
} from "../engines/changing-hosts.ts";
import { killRun } from "../faults/lost-state-suite.ts";

const unit = `[Service]
ExecStart=/bin/sleep infinity
ExecReload=/bin/sh -c 'test ! -e /srv/broken && echo /srv/conf/* >>/srv/loaded'
`;
const other = 'step "other" {\ndirectory { path = "/srv/other" }\n}\n';
const service = 'step "service" {\nservice {\nname = "gateway"\nrunning = true\n}\n}\n';
const site = `step "site" {\nfile {\npath = "/srv/conf/site"\ncontent = "x"\n}\nnotify = [handler.reload]\n}\n`;
const handler = 'handler "reload" {\nservice {\nname = "gateway"\naction = "reload"\n}\n}\n';
const call = (more = "") => `module "site" {\nsource = "./site"\n${more}\n}\n`;
const key = site.replaceAll("site", "key");
/** Its check fails while `/srv/invalid` exists, and hangs while `/srv/slow` does. */
const checkedHandler = handler.replace(
  /\}\n$/,
  'check {\ncommand { run = "while test -e /srv/slow; do touch /srv/reached; sleep 0.1; done; ! test -e /srv/invalid" }\n}\n}\n',
);
const refused = {
  status: 1,
  output: expect.stringContaining("Error: Cannot reload service gateway after a removal"),
};

describeLab("removing a step with its service handler", { timeout: 900_000 }, () => {
  const lab = labHostsPerTest(1);
  // Only plans reach this host, so it needs no reset.
  const spare = labHosts(1);

  describe.each(listRunners("embedded", "cli", "plain"))("$title", (runner) => {
    async function start(moduleBody: string) {
      const [host] = lab.hosts;
      const project = createProject(runner);
      await host.must(
        `mkdir /srv/conf && touch /srv/conf/main /srv/loaded && cat >/etc/systemd/system/gateway.service <<'END'\n${unit}END\nsystemctl daemon-reload && systemctl start gateway`,
      );
      mkdirSync(join(project.directory, "site"));
      writeFileSync(join(project.directory, "site/main.circuit.hcl"), `circuit "site" {\n${moduleBody}}\n`);
      const configure = async (steps: string, hosts: Parameters<typeof renderCircuit>[1] = { host }) => {
        await project.configure(renderCircuit(lab.lab, hosts), { steps });
        if (runner.isPlain) await project.run(["get"]);
      };
      /** Applies a saved plan, and returns the files that the service has loaded, once for each reload. */
      const apply = async (steps: string | undefined, status = 0) => {
        if (steps !== undefined) await configure(steps);
        const planned = await project.run(["plan", "-out=saved"]);
        expect(planned.status, planned.output).toBe(0);
        const applied = await project.run(["apply", "saved"]);
        expect(applied.status, applied.output).toBe(status);
        return (await host.must("cat /srv/loaded; : >/srv/loaded")).replaceAll("/srv/conf/", "").trim();
      };
      const plan = async (...args: Parameters<typeof configure>) => {
        await configure(...args);
        return project.plan();
      };
      const expectFinished = async () => {
        expect(await project.plan()).toMatchObject({ status: 0 });
        expect(await host.must("ls /var/lib")).not.toMatch(/conn3x-(restore|final-runs)/);
      };
      return { host, project, configure, apply, plan, expectFinished };
    }

    test("reloads once for each key that a module call in a .tf file loses", async () => {
      const { host, project, apply, expectFinished } = await start("");
      const files = (site + key).replaceAll("conf/", "conf/${var.name}.");
      const module = join(project.directory, "site");
      writeFileSync(
        join(module, "main.circuit.hcl"),
        `variable "name" {}\ncircuit "site" {\n${files}${handler}}\n`,
      );
      expect(await conn3x(module, "compile")).toMatchObject({ status: 0 });
      const applyKeys = async (...names: string[]) => {
        const login = renderLogin(lab.lab).replace("ssh {", "ssh = {");
        const body = `for_each = toset(${JSON.stringify(names)})\nname = each.key\nhosts = { web = "${host.address}" }`;
        writeFileSync(join(project.directory, "main.tf"), call(body + login));
        if (runner.isPlain) await project.run(["get"]);
        return apply(undefined);
      };
      await applyKeys("a", "b");
      expect(await applyKeys("a")).toBe("a.key a.site main");
      expect(await applyKeys()).toBe("main");
      await expectFinished();
    });

    test("reloads once after the last removal and the edit of a file that stays", async () => {
      const { host, apply, expectFinished } = await start("");
      const index = (content: string) => site.replaceAll("site", "index").replace('"x"', `"${content}"`);
      const consistent = handler.replace(
        /\}\n$/,
        'check {\ncommand { run = "cd /srv/conf && ls $(cat index)" }\n}\n}\n',
      );
      await apply(index("site key") + site + key + consistent);
      expect(await apply(index("main").replace("notify = [handler.reload]", ""))).toBe("index main");
      expect(await host.must("cat /srv/conf/index")).toBe("main");
      await expectFinished();
    });

    test("restores the files if the final run fails, and repeats the removal", async () => {
      const { host, apply, expectFinished } = await start(site + key + checkedHandler);
      await apply(other + call());
      await host.must("echo '! test -e /srv/conf/key' >/srv/needs-key");
      await host.must(
        "sed -i 's|test ! -e /srv/broken|! sh /srv/needs-key|' /etc/systemd/system/gateway.service",
      );
      expect(await apply(other, 1)).toBe("key main site");
      expect(await host.must("ls /srv/conf")).toBe("key\nmain\nsite\n");
      await host.must("echo false >/srv/needs-key");
      expect(await apply(other)).toBe("main");
      await expectFinished();
    });

    test("keeps the final run pending while its check fails, or until the module returns", async () => {
      const { host, project, apply, expectFinished } = await start(site + key + checkedHandler);
      await apply(other + call());
      await host.must("touch /srv/invalid");
      expect(await apply(other, 1)).toBe("");
      const repeated = await project.run(["apply", "-auto-approve"]);
      const output = repeated.output.replace(/[\s│]+/g, " ");
      expect(repeated.status, output).toBe(1);
      expect(output).toMatch(/state rm '|The resource is conn3x_file "\/srv\/conf\/site"/);
      expect(output).not.toContain("delete the removed files manually");
      await host.must("rm /srv/invalid; : >/srv/loaded");
      // Only the embedded engine still has the handler, and knows that the service runs with the restored files.
      expect(await apply(other + call())).toBe(runner.engine ? "key main site" : "");
      await expectFinished();
    });

    test("reloads in the apply after a kill", async () => {
      const { host, project, configure, apply, expectFinished } = await start(site + key + checkedHandler);
      await apply(other + call());
      await host.must("touch /srv/slow");
      await configure(other);
      const killed = project.run(["apply", "-auto-approve"], {});
      await host.must("timeout 120 sh -c 'until test -e /srv/reached; do sleep 0.1; done'");
      killRun(project);
      await killed;
      expect(await host.must("rm /srv/slow; ls /srv/conf; cat /srv/loaded")).toBe("main\n");
      expect(await apply(other)).toBe("main");
      await expectFinished();
    });

    test.runIf(runner.engine)("fails the plan if the step and the handler have different users", async () => {
      const { host, apply, plan } = await start("");
      await host.must("chown deploy /srv/conf");
      await apply(other + site.replace("notify", "ssh { become = false }\nnotify") + handler);
      expect(await plan(other)).toMatchObject(refused);
    });

    test.runIf(runner.isPlain)(
      "keeps the handler of an excluded host for its postponed removal",
      async () => {
        const { host, project, apply, plan } = await start(site + handler);
        const listHostIn = (...settings: string[]) => {
          const lines = settings.map((name) => `${name} = ["${host.address}"]\n`);
          writeFileSync(join(project.directory, "provider.tf"), `provider "conn3x" {\n${lines.join("")}}\n`);
        };
        const disabled = site.replace("notify = [handler.reload]", "when = false");
        await apply(site + handler);
        listHostIn("exclude_hosts");
        expect(await apply(site.replace("notify", "when = false\nnotify") + handler)).toBe("");
        expect(await plan(disabled)).toMatchObject({
          status: 1,
          output: expect.stringContaining("Cannot delete a service handler on an excluded host"),
        });
        listHostIn("exclude_hosts", "forget_hosts");
        expect(await plan(disabled)).toMatchObject({ status: 2 });
        listHostIn();
        expect(await apply(disabled)).toBe("main");
      },
    );

    test("reloads for a disabled module", async () => {
      const { host, project, apply, plan } = await start(site + handler);
      expect(await apply(other + call())).toBe("main site");
      expect(await project.run(["plan", "-destroy"])).toMatchObject({ status: 0 });
      expect(await plan(other + call(), {})).toMatchObject({ status: 2 });
      await host.must("touch /srv/broken");
      expect(await apply(other + call("when = false"), 1)).toBe("");
      await host.must("rm /srv/broken");
      expect(await apply(other + call("when = false"))).toBe("main");
      expect(await project.plan()).toMatchObject({ status: 0 });
      expect(await apply(other)).toBe("");
    });

    test.runIf(runner.engine)("accepts another handler that reloads the service", async () => {
      const { apply } = await start(site + handler);
      await apply(call());
      expect(await apply(site.replace("conf/site", "conf/next") + handler)).toBe("main next");
    });

    test("neither fails nor reloads if the module manages the service", async () => {
      const { apply, plan } = await start(site + service + handler);
      await apply(other + call());
      expect(await plan(other)).toMatchObject({ status: 2 });
      expect(await apply(other + call("when = false"))).toBe("");
    });

    test("decides on more removals than the engine plans at once", async () => {
      const { project, apply } = await start("");
      const files = (site + key).replaceAll("conf/", "conf/${var.name}.");
      writeFileSync(
        join(project.directory, "site/main.circuit.hcl"),
        `variable "name" {}\ncircuit "site" {\n${files}${handler}}\n`,
      );
      const sites = call("for_each = { for i in range(12) : i => i }\nname = each.key");
      await apply(other + service + sites);
      expect(new Set((await apply(other + service)).split("\n"))).toEqual(new Set(["main"]));
      await apply(other + service + sites);
      expect(await apply(other)).toBe("");
    });

    test.runIf(runner.engine)("removes and disables the nginx module", async () => {
      const { host, project, apply, plan } = await start("");
      const nginx = (more = "") =>
        `module "nginx" {\nsource = "conn3x//nginx"\nsites = { shop = { proxy = "http://127.0.0.1:8080" } }\n${more}\n}\n`;
      await apply(other + nginx());
      expect(await plan(other)).toMatchObject({ status: 2 });
      await apply(other + nginx("when = false"));
      expect((await host.exec("systemctl is-active nginx")).stdout).toBe("inactive\n");
      expect(await project.plan()).toMatchObject({ status: 0 });
    });

    test("never loses the reload if another step still manages the service", async () => {
      const { apply, plan } = await start(site + service + handler);
      await apply(call() + service);
      expect(await apply(service)).toBe("main");
      await apply(call() + service);
      if (runner.isPlain) expect(await plan(call("when = false") + service)).toMatchObject(refused);
      else expect(await apply(call("when = false") + service)).toBe("main");
    });

    test.runIf(runner.engine)("accepts a host that leaves only the circuit of the handler", async () => {
      const { host, project, apply, plan } = await start(site + handler);
      await spare.hosts[0].must(
        `cat >/etc/systemd/system/gateway.service <<'END'\n${unit}END\nsystemctl daemon-reload`,
      );
      const base = `circuit "base" {\ndepends_on = [circuit.web]\n${renderCircuit(lab.lab, { host })}\n${other}}\n`;
      writeFileSync(join(project.directory, "base.circuit.hcl"), base);
      await apply(call());
      expect(await plan(call(), { next: spare.hosts[0] })).toMatchObject({ status: 2 });
    });
  });
});
