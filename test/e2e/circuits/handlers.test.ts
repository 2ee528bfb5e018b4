/** Tests a handler on a host of another circuit, and a handler that a ready-made circuit exposes. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createLabProject } from "./lab-project.ts";

describeLab("handlers across circuits and modules", { timeout: 600_000 }, () => {
  const lab = labHosts(2);

  test("nginx serves the files of other hosts and of the calling circuit after each apply", async () => {
    const [balancer, web] = lab.hosts;
    const project = createLabProject(mkdtempSync(join(tmpdir(), "conn3x-handlers-")), lab.lab);
    onTestFinished(() => rmSync(project.directory, { recursive: true, force: true }));
    const server = (port: number, text: string) => `server { listen ${port}; return 200 ${text}; }`;
    const configure = (text: string, hosts: string) =>
      project.write(
        "main.circuit.hcl",
        `circuit "balancer" {
          hosts = { lb1 = { address = "${balancer.address}", user = "deploy", become = true } }
          module "nginx" {
            source = "conn3x//nginx"
            sites  = { files = { port = 8080, root = "/var/www/html" } }
          }
          step "own" {
            file {
              path    = "/etc/nginx/conf.d/own.conf"
              content = "${server(8001, text)}"
            }
            notify = [module.nginx.handler.reload]
          }
        }
        circuit "web" {
          hosts      = ${hosts}
          depends_on = [circuit.balancer]
          ssh {
            user = "plain"
          }
          step "member" {
            run_on = "lb1"
            file {
              path    = "/etc/nginx/conf.d/\${host.name}.conf"
              content = "${server(8002, "${host.name}")}"
            }
            notify = [handler.reload]
          }
          handler "reload" {
            run_on = "lb1"
            service {
              name   = "nginx"
              action = "reload"
            }
          }
        }`,
      );
    const expectResponse = (port: number, text: string) =>
      expect
        .poll(async () => (await balancer.exec(`busybox wget -qO- http://127.0.0.1:${port}/`)).stdout, {
          timeout: 30_000,
        })
        .toBe(text);

    configure("one", `{ web1 = "${web.address}" }`);
    await project.apply();
    await expectResponse(8001, "one");
    await expectResponse(8002, "web1");

    configure("two", `{ web1 = "${web.address}" }`);
    await project.apply(`-engine=${findEngines()[0]!.program}`);
    await expectResponse(8001, "two");

    configure("two", "{}");
    await project.apply();
    await expectResponse(8002, "");
    await project.expectSettled();
  });
});
