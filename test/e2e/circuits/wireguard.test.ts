/** Tests the life cycle of the ready-made circuit `wireguard` with wireguard-go. */
import { expect, test } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import type { LabHost } from "../../support/lab/host.ts";
import { createServerProject } from "./server-project.ts";

const call = (settings = "", network = "10.8.0") => `module "wireguard" {
  source    = "conn3x//wireguard"
  address   = "${network}.\${host.vars.number}/24"
  userspace = true
  ${settings}
}`;
const earlierSteps = `step "alice" {
  user { name = "alice" }
}
step "banner" {
  file {
    path    = "/etc/banner"
    content = "hello"
  }
  notify = [handler.note]
}
handler "note" {
  command { run = "logger changed" }
}
step "warm_up" {
  depends_on = [handler.note]
  command { run = "sync" }
}
`;
const ping = (from: LabHost, to: string) =>
  expect
    .poll(async () => (await from.exec(`busybox ping -c1 -W2 ${to}`)).status, { timeout: 40_000 })
    .toBe(0);

describeLab("the wireguard circuit", { timeout: 600_000 }, () => {
  const lab = labHosts(3);

  test("keeps a mesh connected while hosts join and leave", async () => {
    const [web1, web2, web3] = lab.hosts;
    const project = await createServerProject(lab.lab, lab.hosts);
    const existingKey = "cHJpdmF0ZS1rZXktb2YtYW4tb2xkLWludGVyZmFjZUA=";
    await web2.must(
      "umask 077; mkdir /etc/wireguard; cat >/etc/wireguard/wg0.conf",
      `[Interface]\nPrivateKey = ${existingKey}\n`,
    );
    project.configure(call(), [web1, web2]);
    const output = await project.apply();
    await ping(web1, "10.8.0.2");
    await project.expectSettled();
    const keys = await Promise.all([web1, web2].map((host) => host.must("cat /etc/wireguard/wg0.key")));
    expect(keys[1]).toBe(`${existingKey}\n`);
    for (const key of keys) expect(output + project.read("terraform.tfstate")).not.toContain(key.trim());

    project.configure(earlierSteps + call(), [web1, web2]);
    expect(await project.apply()).not.toMatch(/peers|reload|may change|not needed/);
    await web1.must("echo edited >/etc/banner");
    await project.run(0, "apply", "-auto-approve", "-drift-only");
    expect(await web1.must("cat /etc/banner")).toBe("hello");

    const interfaceIndex = await web1.must("cat /sys/class/net/wg0/ifindex");
    project.configure(call());
    await project.apply();
    await ping(web3, "10.8.0.1");
    await ping(web3, "10.8.0.2");
    expect(await web1.must("cat /sys/class/net/wg0/ifindex")).toBe(interfaceIndex);

    await project.follow("circuits/wireguard");
    await ping(web1, "10.8.0.2");
    await ping(web1, "10.8.0.3");
    for (const { program } of findEngines()) await project.expectSettled(`-engine=${program}`, "-limit=web1");

    const peer = `public_key = "${"A".repeat(42)}E=", address = "10.8.0.9", endpoint = "no-port"`;
    project.configure(call(`peers = { laptop = { ${peer} } }`));
    await project.run(1, "apply", "-auto-approve", "-limit=web1");
    expect(await web1.must("cat /etc/wireguard/wg0.peers")).not.toContain("no-port");
    await ping(web1, "10.8.0.2");

    project.configure(call("port = 51821", "10.9.0"), [web1, web3]);
    await project.apply();
    await ping(web1, "10.9.0.3");
    expect(await web1.must("wg show wg0 allowed-ips | cut -f2")).toBe("10.9.0.3/32\n");
    expect(await web2.must("wg show interfaces; ls /etc/wireguard")).toBe("wg0.key\n");

    project.configure("", [web1, web3]);
    await project.apply();
    expect(await web1.must("wg show interfaces; ls /etc/wireguard")).toBe("wg0.key\n");
  });
});
