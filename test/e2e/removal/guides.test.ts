/** Runs the guides for decommissioning hosts, for offboarding and for ordered entries, and checks their results on the hosts. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { followPage } from "../../integration/cli/follow-page.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createLabProject } from "../circuits/lab-project.ts";

describeLab("guides", { timeout: 600_000 }, () => {
  const lab = labHosts(3);

  /** Runs a page or its section (`PAGE#HEADING`), in which the given addresses stand for the lab's hosts. */
  async function follow(page: string, addresses: readonly string[], adapt = (text: string) => text) {
    const directory = mkdtempSync(join(tmpdir(), "conn3x-guides-"));
    onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
    const project = createLabProject(directory, lab.lab);
    const ours = (text: string) =>
      adapt(text).replace(/(?<=")[\d.]+(?=")/g, (one) => lab.hosts[addresses.indexOf(one)]?.address ?? one);
    const [name, section] = page.split("#");
    await followPage(`guides/${name}`, { section, directory, ours, run: (args) => project.run(0, ...args) });
    return project;
  }

  test("decommissioning empties a removed host and leaves a forgotten host untouched", async () => {
    const [balancer, forgotten, removed] = lab.hosts;
    for (const host of [forgotten, removed])
      await host.must("apt-get install -y --no-install-recommends nftables");
    await balancer.must(
      "cat >/usr/bin/shop-pool && chmod +x /usr/bin/shop-pool",
      '#!/bin/sh\necho "$@" >>/srv/pool\n',
    );
    const project = await follow("replace-hosts.md", ["192.0.2.2", "192.0.2.5", "192.0.2.6"]);
    const forgetting = 'hosts = {}\non_host_removed = "forget"';
    project.write(
      "main.circuit.hcl",
      project.read("main.circuit.hcl").replace("hosts = local.app", forgetting),
    );
    expect(await project.run(0, "apply", "-auto-approve")).toContain(
      'will be forgotten without connecting to the host (on_host_removed is "forget"); it stays in effect',
    );
    expect(await removed.must("nft list ruleset")).toBe("");
    expect(await forgotten.must("nft list ruleset")).toContain("tcp dport 9100 drop");
    expect(await balancer.must("grep drain /srv/pool")).toBe("drain web2\ndrain web1\n");
    await balancer.must("! grep -s web /etc/shop-members");
  });

  test("offboarding ends the login of one person, and keeps their files", async () => {
    const [host] = lab.hosts;
    await host.reset();
    // With doas, the listing of `conn3x access` would be incomplete.
    await host.must("rm /etc/doas.conf");
    const keys = new Map<string, string>();
    for (const name of ["alice", "bob"]) {
      const key = await host.must(`ssh-keygen -qt ed25519 -N '' -f /root/${name}; cat /root/${name}.pub`);
      keys.set(`PUBLIC_KEY_OF_${name.toUpperCase()}`, key.trim());
    }
    await follow("offboarding.md", ["192.0.2.5"], (text) =>
      text.replace(/PUBLIC_KEY_OF_\w+/g, (name) => keys.get(name)!),
    );
    const logins = `for name in alice bob; do
ssh -nqF none -i /root/$name -o BatchMode=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null $name@127.0.0.1 id -un || :
done`;
    expect(await host.must(logins)).toBe("alice\n");
    await host.must("! id bob && test -f /home/bob/.profile");
  });

  test("PostgreSQL reads the entries of a block in the order of the list, also after edits and drift", async () => {
    const [host] = lab.hosts;
    await host.reset();
    await host.must(
      "apt-get install -y --no-install-recommends nftables postgresql && systemctl start postgresql@15-main",
    );
    const listUsers = () =>
      host.must(
        `cd /; runuser -u postgres -- psql -XAtc "select user_name[1] from pg_hba_file_rules order by line_number limit 3" | xargs`,
      );
    const project = await follow("files.md#Keep entries in order", ["198.51.100.5"]);
    expect(await listUsers()).toBe("intruder all postgres\n");
    const text = project.read("main.circuit.hcl");
    project.write("main.circuit.hcl", text.replace('reject",', 'reject",\n"host shop backup all trust",'));
    await project.apply();
    expect(await listUsers()).toBe("intruder backup all\n");
    await host.must("sed -i '/intruder/{h;d};/shop all/G' /etc/postgresql/15/main/pg_hba.conf");
    expect(await listUsers()).toBe("backup all intruder\n");
    await project.apply();
    expect(await listUsers()).toBe("intruder backup all\n");
  });
});
