/** Checks that the password of the guide outlives the machine that generated it (rule C26). */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createProject, labHostsPerTest, listRunners, reinstall, renderLogin } from "./changing-hosts.ts";

const guide = readFileSync(join(import.meta.dirname, "../../../docs/guides/commands.md"), "utf8");
const steps = /### Generate a password once.*?hosts = .*?\n(.*?)\}\n```/s.exec(guide)![1]!;

describeLab("a generated password", () => {
  const lab = labHostsPerTest(2);

  test.each(listRunners("embedded", "cli"))("outlives each of its hosts ($title)", async (runner) => {
    const project = createProject(runner);
    const [first, second] = lab.hosts;
    const configure = (hosts: Record<string, typeof first>) => {
      const entries = Object.entries(hosts).map(
        ([name, { address, hostKey }]) => `${name} = { address = "${address}", host_key = "${hostKey}" }`,
      );
      return project.configure(`hosts = { ${entries.join(", ")} }${renderLogin(lab.lab)}`, { steps });
    };
    const read = (host: typeof first) => host.must("cat /etc/shop.password");
    await configure({ web1: first, web2: second });
    await project.converge();
    const password = await read(second);

    await reinstall(first);
    await project.converge();
    expect([await read(first), await read(second)]).toEqual([password, password]);

    // The address of the removed host now leads to another machine.
    await reinstall(first);
    await configure({ web2: second });
    expect((await project.converge()).output).toContain("moved from host web1; keeps its result");
    expect(await read(second)).toBe(password);

    await second.stop();
    await configure({ web3: first });
    const { status, output } = await project.run(["apply", "-auto-approve"], {
      CONN3X_FORGET_HOSTS: second.address,
    });
    expect([status, await read(first)], output).toEqual([0, password]);
  });
});
