/** Takes the Compose example through its life cycle. `wordpress.test.ts` covers the renewal of certificates. */
import { expect, test } from "vitest";
import { skipBrowserTests } from "../../engines/browser/chromium.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { readLabScript } from "../circuits/lab-project.ts";
import { openHttpsExample } from "./https-example.ts";

describeLab("the Compose example", { timeout: 900_000 }, () => {
  const lab = labHosts(2);
  lab.useProfile("debian-13");

  test.skipIf(skipBrowserTests)("serves its sites through a reboot and a removal", async () => {
    const [web] = lab.hosts;
    const [shop, staging] = ["shop.example.org", "staging.example.org"];
    const { project, edit, visit } = await openHttpsExample(lab, "compose", [shop, staging]);
    const readPage = async (domain: string) => (await visit(domain)).textContent("body");

    // The lab has no registry, and Docker needs special settings inside a container.
    await web.must(`engines=docker\n${readLabScript("container-engines.sh")}
      docker tag localhost/web:1 busybox:1.37
      apt-get remove -y podman`);
    edit('"conn3x//docker"', `$&\nsettings = ${await web.must("cat /etc/docker/daemon.json")}`);

    await project.apply();
    await project.expectSettled();
    const page = await readPage(shop);
    expect(page).toMatch(/^shop Online since \w/);
    expect(await readPage(staging)).toMatch(/^staging Online/);

    await project.follow("examples/compose");
    expect(await readPage(shop)).toBe(page);

    await web.reboot();
    await expect.poll(() => readPage(shop), { timeout: 90_000, interval: 2000 }).toBe(page);

    edit(/^ *staging = .*\n/m, "");
    await project.apply();
    await expect(visit(staging)).rejects.toThrow("net::ERR_");
    expect(await readPage(shop)).toBe(page);
    expect(await web.must("docker ps -a --format '{{.Names}}' && docker volume ls -q")).toBe(
      "shop-web-1\nshop_data\nstaging_data\n",
    );
    await project.expectSettled();
    await project.destroy();
  });
});
