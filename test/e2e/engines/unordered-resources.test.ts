/** Applies hand-written resources that do not refer to each other, so that the engine runs them in any order. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createProject, labHostsPerTest, listRunners, type Runner, renderLogin } from "./changing-hosts.ts";

describeLab("resources without references", () => {
  const lab = labHostsPerTest(1);

  const resource = (kind: string, name: string, settings: string, address = lab.hosts[0].address) =>
    `resource "conn3x_${kind}" "${name}" {\nssh = { address = "${address}", host_key = "${lab.hosts[0].hostKey}" }\n${settings}\n}\n`;

  function open(runner: Runner) {
    const project = createProject(runner);
    const write = (...resources: readonly string[]) =>
      writeFileSync(
        join(project.directory, "main.tf"),
        `terraform {
  required_providers {
    conn3x = { source = "registry.opentofu.org/conn3x/conn3x" }
  }
}
provider "conn3x" {${renderLogin(lab.lab)}
}
${resources.join("")}`,
      );
    return { ...project, write };
  }

  const directory = (name: string, more = "") =>
    resource(
      "directory",
      name,
      `path = "/srv/t/${name}"\ngroup = "adm"\nowner = "plain"\nmode = "0750"\n${more}`,
    );

  test.each(listRunners("embedded", "plain"))(
    "create and destroy a directory together with its contents ($title)",
    async (runner) => {
      const [host] = lab.hosts;
      await host.must("mkdir /srv/t; tar -cf /srv/a.tar -C /etc hostname");
      const contents = Object.entries({
        file: 'content = "x"',
        directory: "",
        link: 'target = "/etc/hostname"',
        line: 'line = "x"\ncreate = true',
        archive: 'host_source = "/srv/a.tar"',
      });
      const project = open(runner);
      project.write(
        ...contents.flatMap(([kind, settings]) => [
          resource(kind, "a", `path = "/srv/t/${kind}/a"\n${settings}`),
          directory(kind),
        ]),
      );
      await project.converge();
      expect(await host.must("stat -c '%U %G %a' /srv/t/*")).toBe("plain adm 750\n".repeat(contents.length));
      const { status, output } = await project.run(["destroy", "-auto-approve"]);
      expect(status, output).toBe(0);
      expect(await host.must("find /srv/t -mindepth 1"), output).toBe("");
    },
  );

  test.each(listRunners("embedded", "plain"))(
    "remove a directory in either order, whichever resource created it ($title)",
    async (runner) => {
      const [host] = lab.hosts;
      await host.must("mkdir /srv/t");
      const project = open(runner);
      const pair = (name: string, first: string | undefined) =>
        directory(name, first === "f" ? `depends_on = [conn3x_file.${name}]` : "") +
        resource(
          "file",
          name,
          `path = "/srv/t/${name}/f"\ncontent = "x"\n${first === "d" ? `depends_on = [conn3x_directory.${name}]` : ""}`,
        );
      // The letters select the resource that is created first and the one that is destroyed last.
      const names = ["dd", "df", "fd", "ff"];
      project.write(...names.map((name) => pair(name, name[0])), pair("kept", "f"));
      await project.converge();
      project.write(...names.map((name) => pair(name, name[1])), directory("kept"));
      await project.converge();
      expect(await host.must("stat -c '%U %G %a' /srv/t/*")).toBe("plain adm 750\n".repeat(5));
      const { status, output } = await project.run(["destroy", "-auto-approve"]);
      expect(status, output).toBe(0);
      expect(await host.must("find /srv/t -mindepth 1"), output).toBe("");
    },
  );

  test.each(listRunners("plain"))(
    "do not mistake a running installation for an unfinished one ($title)",
    async (runner) => {
      // dpkg runs the hook after it has unpacked the package, and before apt has it configured.
      await lab.hosts[0].must(
        "cat >/etc/dpkg/dpkg.cfg.d/pause",
        "post-invoke=if dpkg -s tree | grep -q unpacked; then touch /run/unpacked; sleep 4; fi\n",
      );
      const project = open(runner);
      project.write(
        resource("package", "first", 'name = "tree"'),
        resource("command", "wait", 'run = "until test -e /run/unpacked; do sleep 0.1; done"'),
        resource("package", "second", 'name = "conn3x-lib"\ndepends_on = [conn3x_command.wait]'),
      );
      expect((await project.converge()).output).not.toContain("Unfinished package installation");
    },
  );

  test.each(listRunners("plain"))(
    "keep both firewall rules when they swap their sources, and expect no lockout from an unknown source ($title)",
    async (runner) => {
      const [host] = lab.hosts;
      await host.must("apt-get install -qy nftables");
      const project = open(runner);
      const rule = (name: string, settings: string) => resource("firewall_rule", name, settings);
      const write = (a: string, b: string) =>
        project.write(
          'resource "terraform_data" "network" { input = "10.0.0.0/8" }\n',
          rule("ssh", "port = 22\nsource = terraform_data.network.output"),
          rule("rest", 'action = "deny"\ndepends_on = [conn3x_firewall_rule.ssh]'),
          rule("a", `port = 5432\nsource = "${a}"`),
          rule("b", `port = 5432\nsource = "${b}"`),
        );
      write("192.0.2.1", "192.0.2.2");
      expect((await project.converge()).output).not.toContain("Change removes access");
      write("192.0.2.2", "192.0.2.1");
      await project.converge();
      expect(await host.must("nft list ruleset | grep -c 'dport 5432'")).toBe("2\n");
    },
  );

  test.each(listRunners("embedded", "plain"))(
    "count as two hosts on one machine only if both addresses are configured ($title)",
    async (runner) => {
      const [host] = lab.hosts;
      const second = host.address.replace(/\.\d+$/, ".198");
      await host.must(
        `ip addr add ${second}/24 dev $(ip -o addr show to ${host.address} | awk '{print $2}')`,
      );
      const project = open(runner);
      const file = (name: string, address: string) =>
        resource("file", name, `path = "/srv/${name}"\ncontent = "x"`, address);
      const warning = "Two hosts are the same machine";
      project.write(file("a", host.address));
      await project.converge();
      project.write(file("a", second), file("b", second));
      expect((await project.converge()).output).not.toContain(warning);
      project.write(file("a", second), file("b", second), file("c", host.address));
      expect((await project.plan()).output).toContain(warning);
    },
  );
});
