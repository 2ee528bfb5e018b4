/** Removes hosts that come from a resource and each have their own key. The expected results are read from the hosts. */
import { expect, onTestFinished, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { conn3xWithEnvironment } from "../conn3x.ts";
import { createProject, labHostsPerTest, listRunners, type Project, renderLogin } from "./changing-hosts.ts";

const forget = 'on_host_removed = "forget"';
const apply = ["apply", "-auto-approve"];
const failure = (text: string) => ({ status: 1, output: expect.stringContaining(text) });

describeLab("scaling in a fleet with one key per machine", { timeout: 600_000 }, () => {
  const lab = labHostsPerTest(2);

  const configure = (project: Project, count: number, { more = "", files = ["a"], name = "i" } = {}) =>
    project.configure(
      `hosts = { for i, m in terraform_data.machine : "web\${${name}}" => { address = m.output, private_key = terraform_data.key[i].output } }
      ${renderLogin(lab.lab).replace(/private_key_file.*/, "")}
      ${more}`,
      {
        steps: files.map((file) => `step "${file}" {\ndirectory { path = "/srv/${file}" }\n}\n`).join(""),
        resources: `
          resource "terraform_data" "key" {
            count = ${count}
            input = file("${lab.lab.keyFile}")
          }
          resource "terraform_data" "machine" {
            count            = ${count}
            input            = ${JSON.stringify(lab.hosts.map(({ address }) => address))}[count.index]
            triggers_replace = count.index
          }`,
      },
    );

  test.each(listRunners("plain"))(
    "fails the plan without the key, and then forgets exactly the removed host ($title)",
    async (runner) => {
      const [kept, removed] = lab.hosts;
      const project = createProject(runner);
      await configure(project, 2, { files: ["a", "b"] });
      expect(await project.run(apply)).toMatchObject({ status: 0 });
      await configure(project, 1);
      expect(await project.plan()).toEqual(failure(`set ${forget} in the circuit`));

      await configure(project, 1, { more: forget });
      await kept.must("systemctl stop ssh");
      onTestFinished(() => kept.must("systemctl start ssh").then(() => undefined));
      expect(await project.run(apply)).toEqual(failure("will be forgotten"));
      await kept.must("systemctl start ssh");
      await project.converge();
      await kept.must("test -d /srv/a && test ! -e /srv/b");
      await removed.must("test -d /srv/a && test -d /srv/b");
    },
  );

  test.each(listRunners("plain"))(
    "refuses to guess if the host names come from attributes ($title)",
    async (runner) => {
      const project = createProject(runner);
      const options = { more: forget, name: "m.triggers_replace" };
      await configure(project, 2, options);
      expect(await project.run(apply)).toMatchObject({ status: 0 });
      await configure(project, 1, options);
      expect(await project.run(apply)).toEqual(failure("Cannot determine whether the host was removed"));
      const advised = await conn3xWithEnvironment(
        project.directory,
        [...apply, `-engine=${runner.engine!.program}`],
        {},
      );
      expect(advised.status, advised.output).toBe(0);
      expect(await project.plan()).toMatchObject({ status: 0 });
      await lab.hosts[1].must("test -d /srv/a");
    },
  );
});
