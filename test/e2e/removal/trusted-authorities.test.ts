/** Removes steps together with their `command` handlers (rule C22). `openssl verify` judges whether an authority is trusted. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, beforeEach, describe, expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createProject, listRunners, type Runner, renderCircuit } from "../engines/changing-hosts.ts";

const store = "/usr/local/share/ca-certificates";
const other = 'step "other" {\ndirectory { path = "/srv/other" }\n}\n';
const handler = (more = "", name = "update") =>
  `handler "${name}" {\n${more}\ncommand { run = "update-ca-certificates" }\n}\n`;
const step = (body: string, more = "", name = "update") =>
  `step "authority" {\n${more}\n${body}\nnotify = [handler.${name}]\n}\n`;
const file = (path = `${store}/test.crt`) => `file {\npath = "${path}"\nsource = "certs/test.crt"\n}`;
const call = (more = "") => `module "trust" {\nsource = "./trust"\n${more}\n}\n`;
const refusal = "Error: Certificate authority would stay trusted";

/** Keeps only one of Mozilla's authorities. All of them make each update slow, and an empty bundle is never written. */
const setUp = `apt-get install -y openssl ca-certificates && sed -i '0,/^mozilla/!d' /etc/ca-certificates.conf`;
const cleanUp = `rm -rf ${store}/* /srv/other /srv/next /srv/test.crt; update-ca-certificates --fresh`;

describeLab("removing a step with its command handler", { timeout: 600_000 }, () => {
  const lab = labHosts(1);
  beforeAll(() => lab.hosts[0].must(setUp));
  beforeEach(() => lab.hosts[0].must(cleanUp));

  async function start(runner: Runner) {
    const [host] = lab.hosts;
    const project = createProject(runner);
    const write = (path: string, text: string) => {
      mkdirSync(join(project.directory, path, ".."), { recursive: true });
      writeFileSync(join(project.directory, path), text);
    };
    const certificate = await host.must(
      "cd /root && openssl req -x509 -newkey ed25519 -nodes -subj /CN=test -keyout test.key -out test.crt && cat test.crt",
    );
    for (const folder of [".", "trust"]) write(`${folder}/certs/test.crt`, certificate);
    const configure = async (steps: string, hosts: Parameters<typeof renderCircuit>[1] = { host }) => {
      await project.configure(renderCircuit(lab.lab, hosts), { steps: other + steps });
      if (runner.isPlain) await project.run(["get"]);
    };
    return {
      project,
      write,
      configure,
      isTrusted: async () => (await host.exec("openssl verify /root/test.crt")).status === 0,
      apply: async (steps: string) => {
        await configure(steps);
        const { status, output } = await project.run(["apply", "-auto-approve"]);
        expect(status, output).toBe(0);
        return output;
      },
      plan: async (steps: string) => {
        await configure(steps);
        return project.plan();
      },
    };
  }
  const refused = { status: 1, output: expect.stringContaining(refusal) };

  describe.each(listRunners("embedded", "cli", "plain"))("$title", (runner) => {
    test("fails the plan until the handler stays", async () => {
      const { apply, plan, isTrusted } = await start(runner);
      const keyed = (keys: string) => step(file(), `for_each = { ${keys} }`);
      await apply(keyed("a = 1") + handler());
      expect(await isTrusted()).toBe(true);
      expect(await plan("")).toMatchObject(refused);
      expect(await plan(keyed("") + handler("when = false"))).toMatchObject(refused);
      expect(await apply(handler())).not.toContain("trusted");
      expect(await isTrusted()).toBe(false);
      expect(await apply("")).not.toMatch(/trusted|Handler will not/);
    });

    test("fails the plan for a module until only its step is disabled", async () => {
      const { apply, plan, write, isTrusted } = await start(runner);
      const tree = `tree {\npath = "${store}/test"\nsource = "certs"\n}`;
      const writeModule = (more = "") =>
        write("trust/main.circuit.hcl", `circuit "trust" {\n${step(tree, more)}${handler()}}\n`);
      writeModule();
      await apply(call("for_each = { a = 1 }"));
      expect(await isTrusted()).toBe(true);
      for (const steps of ["", call("for_each = {}")]) expect(await plan(steps)).toMatchObject(refused);
      writeModule("when = false");
      await apply(call("for_each = { a = 1 }"));
      expect(await isTrusted()).toBe(false);
      expect(await apply("")).not.toMatch(/trusted|Handler will not/);
    });

    test("never leaves the authority of a disabled module trusted", async () => {
      const { project, apply, configure, write, isTrusted } = await start(runner);
      write("trust/main.circuit.hcl", `circuit "trust" {\n${step(file())}${handler()}}\n`);
      await apply(call());
      await configure(call("when = false"));
      const { status, output } = await project.run(["apply", "-auto-approve"]);
      expect([status, output.includes(refusal)], output).toEqual(
        (await isTrusted()) ? [1, true] : [0, false],
      );
    });

    test("only warns for a removed host and in a destroy", async () => {
      const { project, apply, configure, isTrusted } = await start(runner);
      const steps = step(file()) + handler();
      const warning = expect.stringContaining(
        `Warning: Certificate authority stays trusted: ${store}/test.crt`,
      );
      await apply(steps);
      await configure(steps, {});
      expect(await project.plan()).toMatchObject({ status: 2, output: warning });
      await configure(steps);
      expect(await project.run(["destroy", "-auto-approve"])).toMatchObject({ status: 0, output: warning });
      expect(await isTrusted()).toBe(true);
      await lab.hosts[0].must("update-ca-certificates");
      expect(await isTrusted()).toBe(false);
    });

    test.skipIf(runner.isPlain)("accepts another handler that runs the same command", async () => {
      const { apply, isTrusted } = await start(runner);
      await apply(step(file()) + handler());
      const successor = step(file("/srv/next"), "", "rebuild").replace("authority", "next");
      expect(await apply(successor + handler("", "rebuild"))).not.toContain("trusted");
      expect(await isTrusted()).toBe(false);
    });

    test("warns for any other file, except in a destroy", async () => {
      const { project, apply, plan } = await start(runner);
      await apply(step(file("/srv/test.crt")) + handler());
      expect((await project.run(["plan", "-destroy"])).output).not.toContain("Handler will not");
      expect(await plan("")).toMatchObject({
        status: 2,
        output: expect.stringContaining("Warning: Handler will not run its command"),
      });
    });

    test.skipIf(runner.engine)("recognises the directories of other distributions", async () => {
      const { project, apply, plan } = await start(runner);
      const anchors = [
        "/etc/pki/ca-trust/source/anchors",
        "/etc/pki/trust/anchors",
        "/etc/ca-certificates/trust-source/anchors",
      ];
      const directories = [...anchors, "/etc/pki/ca-trust/source/blocklist", `${store}-old`];
      await lab.hosts[0].must(`mkdir -p ${directories.join(" ")}`);
      const pair = (directory: string, i: number) =>
        step(file(`${directory}/test.crt`), "", `h${i}`).replace("authority", `s${i}`) + handler("", `h${i}`);
      await apply(directories.map(pair).join(""));
      const { output } = await plan("");
      expect(directories.filter((one) => output.includes(`deletes ${one}/test.crt without`))).toEqual(
        anchors,
      );
      for (const i of anchors.keys())
        await project.run(["state", "rm", `conn3x_command_action.web__h${i}["host"]`]);
      expect(await project.plan()).toMatchObject({ status: 2 });
    });
  });

  // `conn3x -engine` checks the whole plan with the same code as the embedded engine.
  describe.each(listRunners("embedded", "plain"))("$title", (runner) => {
    // The circuits would otherwise adopt the objects that they created in the previous test.
    beforeEach(async () => {
      await lab.hosts[0].reset();
      await lab.hosts[0].must(setUp);
    });

    test("does not warn about the ready-made circuits", async () => {
      const { apply } = await start(runner);
      await apply(`module "certificates" {
        source         = "conn3x//certificates"
        authority_host = "host"
        certificates   = { web = { dns_names = ["localhost"] } }
      }
      module "postgresql" {
        source        = "conn3x//postgresql"
        major_version = 15
      }\n`);
      expect(await apply("")).not.toMatch(/stays? trusted|Handler will not run/);
    });
  });
});
