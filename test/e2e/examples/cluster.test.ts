/**
 * Operates the circuits in `cluster` on real hosts. HAProxy's statistics and the web servers' responses are the oracle.
 * `circuits/patch.test.ts` runs its procedure.
 */
import { connect } from "node:net";
import { setTimeout } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { followPage } from "../../integration/cli/follow-page.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import type { LabHost } from "../../support/lab/host.ts";
import { createClusterFixture, fetchPage } from "./cluster-fixture.ts";

/** Sends requests without a break until the returned function is called, which returns all distinct results. */
function browse(url: string): () => Promise<readonly string[]> {
  const results = new Set<string>();
  let isRunning = true;
  const done = (async () => {
    for (; isRunning; await setTimeout(25)) results.add(await fetchPage(url).catch(String));
  })();
  const stop = async () => {
    isRunning = false;
    await done;
    return [...results];
  };
  onTestFinished(async () => void (await stop()));
  return stop;
}

describeLab("a cluster behind HAProxy", { timeout: 3_000_000 }, () => {
  const lab = labHosts(4);
  const { balancer, web, createProject, configure, readServers, expectInService } = createClusterFixture(lab);

  test("serves every request while it is deployed, repaired and resized", async () => {
    const project = createProject("cluster");
    const apply = (status = 0) => project.run(status, "apply", "-auto-approve");
    configure(project, 1, [1, 2], 2);
    await apply();
    const stopBrowsing = browse(`http://${balancer().address}/`);

    configure(project, 2, [1, 2], 2);
    await apply();
    await expectInService(2);

    // An unfinished request keeps a connection to each server open, so the drain of release 3 times out.
    const connections = Array.from({ length: 16 }, () =>
      connect(80, balancer().address).on("error", () => undefined),
    );
    await Promise.all([web(1), web(2)].map((host) => host.must("mkfifo /srv/shop/2/slow")));
    for (const connection of connections) connection.write("GET /slow HTTP/1.0\r\n\r\n");
    configure(project, 3, [1, 2], 2);
    expect(await apply(1)).toContain("shop/web1 still has connections");
    expect(await readServers()).toMatchObject({ "shop/web1": "DRAIN" });
    for (const connection of connections) connection.resetAndDestroy();
    await Promise.all(
      [web(1), web(2)].map((host) => host.must("exec 3<>/srv/shop/2/slow; sleep 0.2; rm /srv/shop/2/slow")),
    );
    configure(project, 2);
    await project.run(2, "drift");
    await apply();
    await expectInService(2);

    await web(2).must("echo '# edited' >>/etc/systemd/system/shop.service");
    await apply();
    expect(await web(2).must("cat /etc/systemd/system/shop.service")).not.toContain("edited");
    await expectInService(2);

    configure(project, 2, [1, 2, 3]);
    await apply();
    await expectInService(2, [1, 2, 3]);
    configure(project, 2, [2, 3]);
    await apply();
    await expectInService(2, [2, 3]);
    expect((await web(1).exec("systemctl is-active shop")).stdout).toBe("inactive\n");

    const responses = await stopBrowsing();
    expect(responses.filter((response) => !/^shop [12] on web[123]$/.test(response))).toEqual([]);
    expect(responses).toEqual(expect.arrayContaining(["shop 2 on web1", "shop 2 on web2"]));
    await project.run(0, "destroy", "-auto-approve");
  });

  test("guides/deploy.md", async () => {
    const project = createProject();
    const statuses = [0, 0, 1, 2, 0];
    const addresses: Record<string, LabHost> = { 2: balancer(), 5: web(1), 6: web(2) };
    await followPage("guides/deploy.md", {
      section: "Deploy without downtime",
      directory: project.directory,
      ours: (text) => text.replace(/192\.0\.2\.(\d)/g, (_, last) => addresses[last]!.address),
      run: (args) => project.run(statuses.shift()!, ...args),
    });
    expect(statuses).toEqual([]);
    expect(await readServers()).toEqual({ "shop/web1": "UP", "shop/web2": "UP" });
  });
});
