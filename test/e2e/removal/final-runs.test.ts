/** Removes steps together with their `service` handlers (rule C22). The service lists the files that it loads. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createProject, labHostsPerTest, listRunners, renderCircuit } from "../engines/changing-hosts.ts";

const unit = `[Service]
ExecStart=/bin/sleep infinity
ExecReload=/bin/sh -c 'test ! -e /srv/broken && echo /srv/conf/* >>/srv/loaded'
`;
const other = 'step "other" {\ndirectory { path = "/srv/other" }\n}\n';
const service = 'step "service" {\nservice {\nname = "gateway"\nrunning = true\n}\n}\n';
const site = `step "site" {\nfile {\npath = "/srv/conf/site"\ncontent = "x"\n}\nnotify = [handler.reload]\n}\n`;
const handler = 'handler "reload" {\nservice {\nname = "gateway"\naction = "reload"\n}\n}\n';
const call = (more = "") => `module "site" {\nsource = "./site"\n${more}\n}\n`;
const refused = {
  status: 1,
  output: expect.stringContaining("Error: Cannot reload service gateway after a removal"),
};

describeLab("removing a step with its service handler", { timeout: 900_000 }, () => {
  const lab = labHostsPerTest(1);
  // Only plans reach this host, so it needs no reset.
  const spare = labHosts(1);

  describe.each(listRunners("cli", "plain"))("$title", (runner) => {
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
      const apply = async (steps: string, status = 0) => {
        await configure(steps);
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
      return { host, project, apply, plan };
    }

    test("fails the plan for a deleted module, and reloads for a disabled one", async () => {
      const { host, project, apply, plan } = await start(site + handler);
      expect(await apply(other + call())).toBe("main site");
      expect(await project.run(["plan", "-destroy"])).toMatchObject({ status: 0 });
      expect(await plan(other + call(), {})).toMatchObject({ status: 2 });
      expect(await plan(other)).toMatchObject(refused);
      expect(await plan("")).toMatchObject(refused);
      await host.must("touch /srv/broken");
      expect(await apply(other + call("when = false"), 1)).toBe("");
      await host.must("rm /srv/broken");
      expect(await apply(other + call("when = false"))).toBe("main");
      expect(await project.plan()).toMatchObject({ status: 0 });
      expect(await apply(other)).toBe("");
    });

    test("accepts another handler that reloads the service", async () => {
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

    test("accepts more removals than the engine plans at once if the service goes too", async () => {
      const { apply, plan } = await start(site + handler);
      const sites = call("for_each = { for i in range(12) : i => i }");
      await apply(other + service + sites);
      expect(await plan(other + service)).toMatchObject(refused);
      expect(await apply(other)).toBe("");
    });

    test("removes and disables the nginx module", async () => {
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
      expect(await plan(service)).toMatchObject(refused);
      if (runner.isPlain) expect(await plan(call("when = false") + service)).toMatchObject(refused);
      else expect(await apply(call("when = false") + service)).toBe("main");
    });

    test("accepts a host that leaves only the circuit of the handler", async () => {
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
