/** Tests `conn3x//keepalived` behind a firewall. The kernel's addresses are the oracle. */
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import type { LabHost } from "../../support/lab/host.ts";
import { createServerProject } from "./server-project.ts";

describeLab("keepalived", { timeout: 600_000 }, () => {
  const lab = labHosts(2);

  test("keeps the address on exactly one working host", async () => {
    const [web1, web2] = lab.hosts;
    const floating = web1.address.replace(/\d+$/, "6");
    const project = await createServerProject(lab.lab, lab.hosts);
    const firewall = 'module "firewall" { source = "conn3x//firewall" }\n';
    const configure = (more = "") =>
      project.configure(`${firewall}module "keepalived" {
        source   = "conn3x//keepalived"
        address  = "${floating}"
        services = ["cron"]
        ${more}
      }`);
    const holds = async (host: LabHost) =>
      host.isRunning() && (await host.must(`ip -o address show to ${floating}`)) !== "";
    const listHolders = () => Promise.all(lab.hosts.map(holds));
    const expectHolder = (holder?: LabHost) =>
      expect.poll(listHolders, { timeout: 30_000 }).toEqual(lab.hosts.map((host) => host === holder));

    await web1.must(
      "apt-get install -qy keepalived; cat >/etc/keepalived/keepalived.conf",
      `vrrp_instance old {\n  virtual_ipaddress {\n    ${floating}/24 dev host0\n    192.0.2.77/24 # the shop\n  }\n}\n`,
    );
    configure();
    const refusal = await project.run(1, "plan");
    expect(refusal).toContain("address 192.0.2.77");
    expect(refusal).not.toContain(`address ${floating}`);

    configure("replace_existing = true");
    expect(await project.apply()).not.toContain("Warning");
    expect(await listHolders()).toContain(true);
    configure();
    await project.expectSettled();

    await project.follow("circuits/keepalived");
    await expectHolder(web1);
    await web1.must("systemctl stop cron");
    await expectHolder(web2);
    await web1.must("systemctl start cron");
    await project.expectSettled();
    await expectHolder(web2);
    await web2.stop();
    await expectHolder(web1);
    await web2.start();

    project.configure(firewall);
    await project.apply();
    await expectHolder(undefined);
    expect(await web1.must("nft list ruleset")).not.toMatch(/vrrp|112|handover/);
  });

  test.each([
    { version: "IPv4", floating: "198.51.100.10", own: "198.51.100.NUMBER/24" },
    // Unlike real hosts, those of the lab have no link-local address.
    { version: "IPv6", floating: "2001:db8::10", own: "2001:db8::NUMBER/64 fe80::NUMBER/64" },
  ])("keeps an $version address in place while another host joins and leaves", async ({ floating, own }) => {
    const [web1, web2] = lab.hosts;
    const project = await createServerProject(lab.lab, lab.hosts);
    for (const [index, host] of lab.hosts.entries())
      await host.must(
        `for own in ${own.replaceAll("NUMBER", `${index + 1}`)}; do ip address add $own dev host0; done`,
      );
    const body = `module "firewall" { source = "conn3x//firewall" }
      module "keepalived" {
        source           = "conn3x//keepalived"
        address          = "${floating}"
        replace_existing = true
      }`;
    const readState = (host: LabHost) =>
      host.must("journalctl -u keepalived -o cat -n 200 | grep -o 'Entering .* STATE' | tail -n 1");

    project.configure(body, [web1]);
    await project.apply();
    project.configure(body);
    await project.apply("-limit=web2");
    // A host that does not hear the holder takes the address after 3.6 seconds.
    await sleep(5000);
    expect(await readState(web2)).toBe("Entering BACKUP STATE\n");
    project.configure(body, [web1]);
    await project.apply();
    expect(await web1.must(`ip -o address show to ${floating}`)).toContain(floating);
    await project.destroy();
  });
});
