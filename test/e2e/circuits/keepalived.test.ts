/** Tests `conn3x//keepalived` behind a firewall. The kernel's addresses are the oracle. */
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
});
