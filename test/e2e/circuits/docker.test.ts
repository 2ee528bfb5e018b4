/** Tests the circuit `docker` with the packages of Debian 13. The lab cannot reach Docker's own repository. */
import { expect, test } from "vitest";
import { enableServerPackages } from "../../support/lab/base-files.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createCircuitFixture } from "../circuit-fixture.ts";
import { createLabProject, readLabScript } from "./lab-project.ts";
import { createServerProject } from "./server-project.ts";

const steps = `
module "docker" {
  source       = "conn3x//docker"
  when         = var.enabled
  log_max_size = var.size
  settings     = merge(jsondecode(var.extra), {
    default-runtime = "crun", runtimes = { crun = { path = "/usr/local/bin/crun" } }, storage-driver = "vfs"
  })
}
step "image" {
  command {
    unless = "docker image inspect localhost/web:1"
    run    = "docker import -c 'CMD [\\"/bin/busybox\\", \\"httpd\\", \\"-f\\"]' /run/image.tar localhost/web:1"
  }
}
step "shop" {
  compose {
    name      = "shop"
    engine    = "docker"
    directory = "/srv/shop"
    content   = yamlencode({ services = { web = { image = "localhost/web:1" } } })
  }
}`;

const variables = Object.entries({ enabled: "true", size: '"10m"', extra: '"{}"' })
  .map(([name, value]) => `variable "${name}" { default = ${value} }`)
  .join("\n");

describeLab("the circuit docker", { timeout: 600_000 }, () => {
  const lab = labHosts(1);
  lab.useProfile("debian-13");
  const must = async (script: string) => (await lab.hosts[0].must(script)).trim();
  const inspect = (field: string) => must(`docker inspect --format '{{${field}}}' shop-web-1`);

  test("installs Docker for a project, and keeps it running through changes, failures and removal", async () => {
    await must(`engines=podman\n${readLabScript("container-engines.sh")}\n${enableServerPackages}`);
    const { directory, run } = createCircuitFixture(lab, steps, variables);
    await run("apply -auto-approve");
    await createLabProject(directory, lab.lab).follow("circuits/docker", (text) =>
      text.replace("web1", lab.hosts[0].name),
    );
    await run("plan -detailed-exitcode");
    expect(await inspect(".HostConfig.LogConfig.Config")).toBe("map[max-file:3 max-size:10m]");
    // An existing installation usually runs without live-restore.
    await must(`set -e; sed -i 's/"live-restore":true,//' /etc/docker/daemon.json
      docker kill shop-web-1; systemctl reset-failed docker; systemctl restart docker; docker start shop-web-1`);
    expect(await must("docker info --format '{{.LiveRestoreEnabled}}'")).toBe("false");
    const started = await inspect(".State.StartedAt");

    await run("apply -auto-approve -var size=1g");
    const settings = await must("cat /etc/docker/daemon.json");
    expect(settings).toContain('"max-size":"1g"');
    expect(await run('apply -auto-approve -var extra={"colour":1}', 1)).toContain("colour");
    expect(await run('apply -auto-approve -var extra={"data-root":"/proc/missing"}', 1)).toContain(
      "has containers or volumes",
    );
    // Only the start reveals this error.
    expect(await run('apply -auto-approve -var extra={"pidfile":"/proc/missing"}', 1)).toContain("restored");
    await run("apply -auto-approve -var enabled=false");
    expect(await must("cat /etc/docker/daemon.json")).toBe(settings);
    expect(await inspect(".State.Status")).toBe("running");
    expect(await inspect(".State.StartedAt")).toBe(started);
  });

  test("warns of a published port that the firewall blocks, and only of that one", async () => {
    const project = await createServerProject(lab.lab, lab.hosts);
    project.configure(`module "firewall" {
      source = "conn3x//firewall"
      allow  = { web = { ports = [8081], from = ["anywhere"] } }
    }
    step "ports" {
      compose {
        name      = "ports"
        engine    = "docker"
        directory = "/srv/ports"
        content   = yamlencode({ services = { web = { image = "localhost/web:1", ports = ["8080:80", "8081:80", "127.0.0.1:8082:80"] } } })
      }
    }`);
    await project.apply("-step=firewall");
    for (const output of [await project.apply(), await project.expectSettled()])
      expect(output.match(/publishes port \d+/g)).toEqual(["publishes port 8080"]);
    expect((await fetch(`http://${lab.hosts[0].address}:8080/`)).status).toBe(404);
  });
});
