/** Tests frozen hosts under the embedded engine, `-engine=tofu`, plain OpenTofu and a sharded state (rule P8). */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { findEngines } from "../engines/engine.ts";
import { openWorkspace } from "../engines/workspace.ts";
import { describeLab } from "../support/lab/for-tests.ts";
import type { LabHost } from "../support/lab/host.ts";
import { createLabProject } from "./circuits/lab-project.ts";
import { providerFile } from "./conn3x.ts";
import { createTwins, hasPostgres, renderCircuit, renderStep, useTwinServers } from "./fleet/twin-fixture.ts";

const freezeFile = "/var/lib/conn3x-freeze";
const log = (word: string, more = "") => `run = "echo ${word} \${host.name} >>/srv/log${more}"`;
const file = (version: string, more = "") =>
  renderStep("config", "file", `path = "/srv/config" ; content = "${version}"`, more);
const restart = renderStep("restart", "command", log("restart"), "", "handler");
/** Drains each host on the load balancer. A drain also runs `/srv/hook` there, so that a test can act in mid-rollout. */
const rollout = `rollout {\nbatch = 1\nmax_failures = 0\n}\nmaintenance "pool" {
${renderStep("drain", "command", log("drain", "; [ ! -e /srv/hook ] || sh /srv/hook"), "run_on = local.hosts.lb", "before")}
${renderStep("enable", "command", log("enable"), "run_on = local.hosts.lb", "after")}}\n`;
const renderRollout = (version: string) =>
  renderCircuit("web", file(version, "notify = [handler.restart]") + restart + rollout);
const collapse = (text: string) => text.replace(/\s+/g, " ").trim();

describeLab("a freeze", { timeout: 300_000 }, () => {
  describe.skipIf(!hasPostgres)("with three hosts", () => {
    const servers = useTwinServers();
    beforeEach(async () => {
      await Promise.all(servers.lab.hosts.map((host) => host.must(`rm -rf ${freezeFile} /srv/*`)));
    });

    function createProject() {
      const directory = mkdtempSync(join(tmpdir(), "conn3x-freeze-"));
      onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
      const [web1, web2, lb] = servers.lab.hosts as readonly LabHost[] as [LabHost, LabHost, LabHost];
      const project = createLabProject(directory, servers.lab.lab);
      const hosts = Object.entries({ web1, web2, lb }).map(
        ([name, host]) => `${name} = { address = "${host.address}" }`,
      );
      const locals = `locals {
key_file = "${servers.lab.lab.keyFile}"
hosts = { ${hosts.join(", ")} }
web = { web1 = local.hosts.web1, web2 = local.hosts.web2 }
}\n`;
      return {
        ...{ web1, web2, lb, directory },
        write: (text: string) => project.write("main.circuit.hcl", locals + text),
        run: async (line: string, status = 0) => collapse(await project.run(status, ...line.split(" "))),
        /** Returns the version on web1 and web2, and the new lines of the load balancer's log. */
        read: async () => [
          await web1.must("cat /srv/config || :"),
          await web2.must("cat /srv/config || :"),
          collapse(await lb.must("cat /srv/log; : >/srv/log")),
        ],
      };
    }

    test("is set, shown and lifted by the commands, and its file is untrusted", async () => {
      const { web1, write, run, read } = createProject();
      const procedure = renderCircuit("patch", renderStep("mark", "command", log("patch"))).replace(
        "circuit",
        "procedure",
      );
      write(renderCircuit("web", file("1")) + procedure);
      await run("apply -auto-approve");
      expect(await run("freeze -reason=x", 1)).toContain("-limit");
      expect(await run("freeze -limit=web1", 1)).toContain("-reason");
      await run("freeze -limit=web1 -for=2h -reason=INC-42");
      expect(await web1.must(`stat -c '%U %a' ${freezeFile}`)).toBe("root 644\n");
      const notice = /frozen by \S+@\S+ until 2\S+Z: INC-42/;
      expect(await run("freeze -limit=web1 -for=1s -reason=shorter")).toMatch(notice);
      expect(await run("status")).toMatch(notice);
      expect(await run("apply -auto-approve")).toMatch(notice);
      expect(await run("run -limit=web1 -- echo works")).toMatch(notice);
      await web1.must("printf fix >/srv/config");
      expect(await run("drift", 2)).toMatch(notice);
      expect(await run("apply -auto-approve -drift-only", 4)).toMatch(
        /Apply incomplete: 1 not applied\..* Left out because of a freeze: web1\.$/,
      );
      await run("procedure patch -auto-approve", 4);
      expect(await web1.must("grep -c patch /srv/log || :")).not.toContain("1");
      await run("destroy -auto-approve", 4);
      expect(await read()).toEqual(["fix", "", ""]);
      await run("apply -auto-approve -include-frozen");
      expect(await read()).toEqual(["1", "1", ""]);
      expect(await run("unfreeze -limit=web1")).toContain("web1 is now unfrozen");
      expect(await run("unfreeze -limit=web1")).toContain("web1 is already unfrozen");
      expect(await run("status")).not.toContain("frozen");
      await run("freeze -limit=web1 -for=1s -reason=brief");
      await web1.must("sleep 1");
      expect(await run("status")).not.toContain("frozen");
      await web1.must(`echo by hand >${freezeFile}`);
      await run("drift");
      expect(await run("status")).toContain("frozen with no expiry: by hand");

      // The login is unprivileged, and root's umask may hide the content from it.
      write(
        renderCircuit("web", renderStep("own", "file", 'path = "/tmp/own" ; content = "a"')).replace(
          "true",
          "false",
        ),
      );
      await run("state rm conn3x_file.web__config");
      for (const [create, shown] of [
        ["(umask 077; echo hidden >$f)", "frozen with no expiry. "],
        ["mkfifo $f", "frozen with no expiry. "],
        ["ln -s /etc/passwd $f", "frozen with no expiry. "],
        [
          "{ printf 'until: 2020-13-45T00:00:00Z\\n\\033[2J'; yes | head -c 50M; } >$f",
          "frozen with no expiry: ",
        ],
      ]) {
        await web1.must(`f=${freezeFile}; rm -f $f; ${create}`);
        const output = await run("apply -auto-approve", 4);
        expect(output).toContain(shown);
        expect(output).not.toContain("\x1b");
        expect(output.length).toBeLessThan(3000);
      }
      await web1.must(`echo 'until: 2020-01-01T00:00:00Z' >${freezeFile}`);
      expect(await run("apply -auto-approve")).not.toContain("frozen");
    });

    test.for(["embedded", "tofu"])("binds a rollout and a saved plan with -engine=%s", async (name) => {
      const engine = name === "embedded" ? name : findEngines()[0]!.program;
      const { web1, web2, lb, write, run, read } = createProject();
      const apply = (status: number, more = "") =>
        run(`apply -auto-approve -engine=${engine}${more}`, status);
      const base = (version: string) =>
        renderCircuit("base", renderStep("motd", "file", `path = "/srv/motd" ; content = "${version}"`));
      const beside = (version: string) => renderRollout(version).replace("{", "{\nconcurrent = true");
      const both = (version: string) =>
        base(version) + renderRollout(version).replace("{", "{\ndepends_on = [circuit.base]");
      write(both("1"));
      await apply(0);
      await read();

      write(both("2"));
      await web1.must(`echo restoring >${freezeFile}`);
      expect(await apply(4)).toMatch(
        /frozen with no expiry: restoring.*Left out because of a freeze: web1\./,
      );
      expect(await read()).toEqual(["1", "2", "drain web2 enable web2"]);
      expect(await web1.must("cat /srv/motd")).toBe("1");
      await apply(0, " -include-frozen");
      expect(await read()).toEqual(["2", "2", "drain web1 enable web1"]);
      expect(await web1.must(`rm ${freezeFile}; grep -c restart /srv/log`)).toBe("2\n");

      // The first drain freezes the load balancer. That host is completed, and the next one is left out.
      write(base("2") + beside("3"));
      await lb.must(`echo 'echo >${freezeFile}' >/srv/hook`);
      expect(await apply(4)).toContain("Left out because of a freeze: web2.");
      expect(await read()).toEqual(["3", "2", "drain web1 enable web1"]);
      await lb.must(`rm /srv/hook ${freezeFile}`);
      await apply(0);

      write(base("4") + beside("3"));
      await run(`plan -engine=${engine} -out=saved`);
      await web2.must(`echo >${freezeFile}; printf fix >/srv/motd`);
      expect(await run(`apply -engine=${engine} saved`, name === "tofu" ? 1 : 4)).toContain("frozen");
      expect(await apply(4)).toContain("Warning: Host is frozen");
      await web2.must(`echo 'until: 2999-01-01T00:00:00Z' >${freezeFile}`);
      expect(await run(`drift -engine=${engine}`, 2)).toContain("Warning: Host is frozen");
      expect(await run("status -json")).toContain('"until":"2999-01-01T00:00:00Z"');
      await run(`destroy -auto-approve -engine=${engine}`, name === "tofu" ? 1 : 4);
      expect(await web1.must("cat /srv/motd || :")).toBe(name === "tofu" ? "4" : "");
      expect(await web2.must("cat /srv/motd /srv/config")).toBe("fix3");
    });

    test("is read again before a host that starts late", async () => {
      const { web1, write, run, read } = createProject();
      // The replacement of the drain and the handler must not start the host early.
      const second = (version: string, more = "") =>
        renderCircuit(
          "second",
          `${more}\n${file(version, "notify = [handler.restart]")}${restart}${rollout}`,
          "{ web2 = local.hosts.web2 }",
        );
      write(second("1"));
      await run("apply -auto-approve");
      await read();
      const wait = renderStep(
        "wait",
        "command",
        'run = "touch /srv/waiting; until [ -e /srv/open ]; do sleep 0.1; done; sleep 3"',
      );
      write(
        renderCircuit("first", wait, "{ web1 = local.hosts.web1 }") +
          second("2", "depends_on = [circuit.first]"),
      );
      const applying = run("apply -auto-approve", 4);
      await web1.must("until [ -e /srv/waiting ]; do sleep 0.1; done");
      // The apply holds the state lock.
      await run("freeze -limit=web2 -reason=late");
      await web1.must("touch /srv/open");
      await applying;
      expect(await read()).toEqual(["", "1", ""]);
    });

    test.for(["embedded", "tofu"])(
      "keeps the removed steps of a waiting circuit with -engine=%s",
      async (name) => {
        const engine = name === "embedded" ? name : findEngines()[0]!.program;
        const { lb, write, run, read } = createProject();
        const render = (version: string, steps: string) =>
          renderCircuit("db", file(version), "{ lb = local.hosts.lb }") +
          renderCircuit(
            "web",
            `depends_on = [circuit.db]\n${steps}${restart}${rollout.replaceAll("run_on = local.hosts.lb", "")}`,
          );
        const kept = renderStep(
          "motd",
          "file",
          'path = "/srv/motd" ; content = "1"',
          "notify = [handler.restart]",
        );
        write(render("1", kept + file("1", "notify = [handler.restart]")));
        await run("apply -auto-approve");
        write(render("2", kept));
        await lb.must(`echo >${freezeFile}`);
        expect(await run(`apply -auto-approve -engine=${engine}`, 4)).not.toContain("host failed");
        expect(await read()).toEqual(["1", "1", ""]);
      },
    );

    test("names a shared handler by its target", async () => {
      const { lb, write, run } = createProject();
      const reload = renderStep("reload", "command", 'run = "true"', "run_on = local.hosts.lb", "handler");
      write(renderCircuit("web", file("1", "notify = [handler.reload]") + reload));
      await lb.must(`echo >${freezeFile}`);
      expect(await run("apply -auto-approve", 4)).toMatch(/because of a freeze: delegate, web1 and web2\.$/);
    });

    test("fails the steps and handlers of plain OpenTofu", async () => {
      const { web1, directory, write, run } = createProject();
      const provider = { directory: dirname(providerFile) };
      const workspace = openWorkspace({ engine: findEngines()[0]!, directory, files: {}, provider });
      const apply = async (version: string, status: number) => {
        const steps = file(version, "notify = [handler.restart]") + restart;
        write(renderCircuit("web", steps, "{ web1 = local.hosts.web1 }"));
        await run("compile");
        const result = await workspace.apply();
        expect(result.status, result.stdout + result.stderr).toBe(status);
        return collapse(result.stdout + result.stderr);
      };
      await apply("1", 0);
      await web1.must(`echo restoring >${freezeFile}`);
      expect(await apply("2", 1)).toMatch(/Warning: Host is frozen.*Error: Host is frozen.*restoring/);
      // The failed apply has left the handler pending.
      expect(await apply("1", 1)).toContain("Error: Host is frozen");
      expect((await workspace.destroy()).status).toBe(1);
      expect(await web1.must(`rm ${freezeFile}; cat /srv/config /srv/log`)).toBe("1restart web1\n");
      await apply("2", 0);
      expect(await web1.must("cat /srv/config /srv/log")).toBe("2restart web1\nrestart web1\n");
    });

    test("has the same effect in a sharded run", async () => {
      const { write, apply, run, inspect, forBoth } = await createTwins(servers);
      const read = () => inspect("cat /srv/config 2>/dev/null || { xargs </srv/log; : >/srv/log; }");
      write(renderRollout("1"));
      await apply();
      await read();
      write(renderRollout("2"));
      await forBoth(({ hosts }) => hosts.web1.must(`echo >${freezeFile}`));
      await apply("", 4, "Apply incomplete");
      expect(await read()).toEqual(["1", "2", "drain web2 enable web2"]);
      await run("apply -auto-approve -include-frozen", 0, "Apply complete");
      await read();
      write(renderRollout("3"));
      await inspect(`rm -f ${freezeFile}; echo 'echo >${freezeFile}' >/srv/hook`);
      await apply("", 4, "Apply incomplete");
      expect(await read()).toEqual(["3", "2", "drain web1 enable web1"]);
    });
  });
});
