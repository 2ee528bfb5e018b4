/** Tests that a ready-made circuit converges after another program has held its port. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createLabProject } from "./lab-project.ts";

const unwrap = (output: string) => output.replace(/[\s│]+/g, " ");

describeLab("port conflicts", { timeout: 600_000 }, () => {
  const lab = labHosts(1);

  test("HAProxy converges after its port has been released", async () => {
    const port = 8000;
    const [host] = lab.hosts;
    const project = createLabProject(mkdtempSync(join(tmpdir(), "conn3x-conflict-")), lab.lab);
    onTestFinished(() => rmSync(project.directory, { recursive: true, force: true }));
    project.write(
      "main.circuit.hcl",
      `circuit "balancer" {
        hosts = { lb1 = { address = "${host.address}", user = "deploy", become = true } }
        module "haproxy" {
          source   = "conn3x//haproxy"
          services = { shop = { port = ${port}, servers = { web1 = "127.0.0.1:8080" } } }
        }
      }`,
    );
    const listListeners = async () => (await host.exec(`ss -Hltnp sport = :${port}`)).stdout;
    await host.must(`systemd-run --unit=other-${port} busybox httpd -f -p ${port}`);
    await expect.poll(listListeners, { timeout: 30_000 }).toContain("busybox");

    const output = await project.run(1, "apply", "-auto-approve");
    expect(unwrap(output)).toContain(`haproxy to listen on TCP port ${port}`);

    await host.must(`systemctl stop other-${port}`);
    await project.apply();
    expect(await listListeners()).toContain("haproxy");
    await project.expectSettled();
  });

  test("nginx converges after it could bind its new port only for IPv6", async () => {
    const [host] = lab.hosts;
    const project = createLabProject(mkdtempSync(join(tmpdir(), "conn3x-conflict-")), lab.lab);
    onTestFinished(() => rmSync(project.directory, { recursive: true, force: true }));
    const configure = (port: number) =>
      project.write(
        "main.circuit.hcl",
        `circuit "web" {
          hosts = { web1 = { address = "${host.address}", user = "deploy", become = true } }
          module "nginx" {
            source = "conn3x//nginx"
            sites  = { shop = { port = ${port}, root = "/var/www/html" } }
          }
        }`,
      );
    await host.must("systemd-run --unit=other -p Type=forking busybox httpd -p 0.0.0.0:81");
    configure(80);
    await project.apply();
    configure(81);
    const output = await project.run(1, "apply", "-auto-approve");
    expect(unwrap(output)).toContain("nginx to listen on TCP port 81 (IPv4)");
    expect(unwrap(output)).toContain("the service is healthy again");

    await host.must("systemctl stop other");
    await project.apply();
    expect(await host.must("ss -Hltnp4 sport = :81")).toContain("nginx");
  });
});
