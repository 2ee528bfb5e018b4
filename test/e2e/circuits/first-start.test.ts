/** Tests that ready-made circuits never run a stock configuration that listens on the network. A probe in each unit is the oracle. */
import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { enableServerPackages } from "../../support/lab/base-files.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createLabProject, repositoryRoot } from "./lab-project.ts";

const modules = {
  nginx: 'sites = { shop = { port = 81, root = "/var/www/html" } }',
  apache: 'sites = { shop = { port = 82, root = "/var/www/html" } }',
  node_exporter: 'listen = "127.0.0.1"',
};

describeLab("the first start of a service", { timeout: 600_000 }, () => {
  const lab = labHosts(1);

  test("uses the circuit's configuration, and start_services changes nothing on an installed host", async () => {
    const [host] = lab.hosts;
    const project = createLabProject(mkdtempSync(join(tmpdir(), "conn3x-first-start-")), lab.lab);
    onTestFinished(() => rmSync(project.directory, { recursive: true, force: true }));
    const names = Object.keys(modules);
    for (const name of names)
      cpSync(join(repositoryRoot, "circuits", name), join(project.directory, name), { recursive: true });
    project.write(
      "main.circuit.hcl",
      `circuit "web" {
        hosts = { web1 = { address = "${host.address}", user = "deploy", become = true } }
        ${Object.entries(modules)
          .map(([name, inputs]) => `module "${name}" {\nsource = "./${name}"\n${inputs}\n}`)
          .join("\n")}
      }`,
    );
    const units = {
      nginx: "/etc/nginx/nginx.conf",
      apache2: "/etc/apache2/apache2.conf",
      "prometheus-node-exporter": "/etc/default/prometheus-node-exporter",
    };
    for (const [unit, file] of Object.entries(units))
      await host.must(`d=/etc/systemd/system/${unit}.service.d; mkdir -p $d
printf '[Service]\\nExecStartPre=+sh -c "grep -q Conn3x ${file} || echo ${unit} >>/run/stock"\\n' >$d/probe.conf`);
    await host.must(": >/run/stock; echo 'APT::Install-Recommends false;' >/etc/apt/apt.conf.d/99small");
    await host.must(enableServerPackages);
    // A failed first start must not fall back to the stock configuration either.
    await host.must("systemd-run --unit=other -p Type=forking busybox httpd -p 81");
    for (const _ of [1, 2]) await project.run(1, "apply", "-auto-approve");
    expect(await host.must("cat /run/stock; ss -Hltn sport = :80")).toBe("");
    await host.must("systemctl stop other");
    await project.apply();
    expect(await host.must("cat /run/stock")).toBe("");
    expect(await host.must(`systemctl is-active ${Object.keys(units).join(" ")}`)).toBe("active\n".repeat(3));

    const original = names.map((name) => [
      `${name}/main.circuit.hcl`,
      project.read(`${name}/main.circuit.hcl`),
    ]);
    for (const [path, text] of original) project.write(path!, text!.replace("start_services = false", ""));
    expect(await project.apply()).toMatch(/(?:No|0 of 1) hosts? (?:was )?changed/);
    for (const [path, text] of original) project.write(path!, text!);
    expect(await project.apply()).toMatch(/(?:No|0 of 1) hosts? (?:was )?changed/);
  });
});
