/** Checks that no engine deletes an object through one address of a machine that stays configured under another (rule C26). */
import { expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createProject, labHostsPerTest, listRunners, renderLogin } from "./changing-hosts.ts";

const data = `
  step "data" {
    file {
      path    = "/srv/data"
      content = "initial"
    }
    drift { ignore = ["content"] }
  }
`;
const steps = `${data}step "config" {\nfile {\npath = "/srv/config"\ncontent = "x"\n}\n}\n`;
const command = 'step "migrate" {\ncommand { run = "echo migrated >>/srv/log" }\n}\n';
const moved = "moved {\nfrom = host.old\nto = host.new\n}\n";

describeLab("a machine with two addresses", () => {
  const lab = labHostsPerTest(2);

  async function setUp() {
    const [host, other] = lab.hosts;
    const alias = host.address.replace(/\.\d+$/, ".198");
    const device = (await host.must(`ip -o addr show to ${host.address} | awk '{print $2}'`)).trim();
    await host.must(`ip addr replace ${alias}/24 dev ${device}`);
    const logins = { old: [host.address, host], new: [alias, host], other: [other.address, other] } as const;
    const render = (...names: readonly (keyof typeof logins)[]): string => {
      const entries = names.map(
        (name) => `${name} = { address = "${logins[name][0]}", host_key = "${logins[name][1].hostKey}" }`,
      );
      return `hosts = { ${entries.join(", ")} }${renderLogin(lab.lab)}\n`;
    };
    const dropAlias = () => host.must(`ip addr del ${alias}/24 dev ${device}`);
    return { host, other, render, dropAlias };
  }

  test.each(listRunners("embedded", "cli", "plain"))(
    "refuses a new name at the other address until it has a moved block ($title)",
    async (runner) => {
      const [{ host, other, render }, project] = [await setUp(), createProject(runner)];
      const inspect = () => host.must("stat -c '%i %y' /srv/config; cat /srv/data /srv/log");
      await project.configure(render("old"), { steps: steps + command });
      await project.converge();
      await host.must("echo filled >/srv/data");
      const before = await inspect();
      // The modified file stays on the host, so only the command is at risk in the last case.
      for (const [body, ...options] of [[steps], [steps, "-refresh=false"], [data + command]]) {
        await project.configure(render("new"), { steps: body! });
        const { status, output } = await project.run(["apply", "-auto-approve", ...options]);
        expect([status, await inspect()], output).toEqual([1, before]);
        expect(output).toContain("is on the same machine under another address");
        if (!runner.isPlain) expect(output).toMatch(/from = host\.old[ │]+to = host\.new/);
      }
      await project.configure(render("new") + moved, { steps: steps + command });
      await project.converge();
      expect(await inspect()).toBe(before);
      // Both hosts were cloned from one image, which does not make them one machine.
      await project.configure(render("other"), { steps: steps + command });
      await project.converge();
      expect([await host.must("test ! -e /srv/config"), await other.must("cat /srv/config")]).toEqual([
        "",
        "x",
      ]);
    },
  );

  test.each(listRunners("embedded", "cli", "plain"))(
    "recognises a renamed machine that has left its old address ($title)",
    async (runner) => {
      const [{ host, render, dropAlias }, project] = [await setUp(), createProject(runner)];
      await project.configure(render("new"), { steps: steps + command });
      await project.converge();
      await dropAlias();
      await project.configure(render("old"), { steps: steps + command });
      const { status, output } = await project.run(["apply", "-auto-approve"]);
      expect([status, await host.must("cat /srv/log")], output).toEqual([1, "migrated\n"]);
      expect(output).toContain("is on the same machine under another address");
      if (!runner.isPlain) expect(output).not.toContain("add -adopt");
    },
  );

  test.each(listRunners("embedded", "cli", "plain"))(
    "refuses to remove one of two names unless it is forgotten ($title)",
    async (runner) => {
      const [{ host, render }, project] = [await setUp(), createProject(runner)];
      for (const hosts of [render("old"), render("old", "new")]) {
        await project.configure(hosts, { steps });
        await project.converge();
      }
      await project.configure(render("new"), { steps });
      const { status, output } = await project.run(["apply", "-auto-approve"]);
      expect([status, await host.must("cat /srv/config")], output).toEqual([1, "x"]);
      expect(output).toContain('on_host_removed = "forget"');
      await project.configure(`${render("new")}on_host_removed = "forget"`, { steps });
      await project.converge();
      expect(await host.must("cat /srv/config")).toBe("x");
    },
  );
});
