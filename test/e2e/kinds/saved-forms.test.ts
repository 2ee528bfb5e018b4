/** Checks edits of files in the forms that people save, with the programs that read those files. */
import { expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createCircuitFixture } from "../circuit-fixture.ts";
import { createKindFixture } from "../kind-fixture.ts";
import { installScript } from "../software/software-fixture.ts";

describeLab("files as people save them", { timeout: 600_000 }, () => {
  const { lab, host, made, apply, again, driver, problem, planProblems } = createKindFixture();
  const sh = async (script: string) => (await host().must(script)).trim();

  test("networkd keeps its other addresses when one is added and removed", async () => {
    const path = "/etc/systemd/network/10-host0.network.d/more.conf";
    const content = "[Address]\nAddress=192.0.2.1/32\n\n[Address]\nAddress=192.0.2.2/32\n";
    await host().must(`mkdir -p $(dirname ${path}); cat >${path}`, content);
    const listAddresses = () =>
      sh("ip -o address show host0 | grep -o '192.0.2.[0-9]' | sort | paste -sd' '");
    const third = { path, section: "Address", key: "Address", value: "192.0.2.3/32" };
    expect(await planProblems("ini", third)).toMatchObject([
      { severity: "error", detail: expect.stringContaining("set section_with") },
    ]);

    const stored = await made("ini", { ...third, section_with: "Address=192.0.2.3/32" });
    await sh("systemctl restart systemd-networkd");
    await expect.poll(listAddresses, { timeout: 60_000 }).toBe("192.0.2.1 192.0.2.2 192.0.2.3");
    await driver("ini").apply(stored, undefined);
    expect(await host().must(`cat ${path}`)).toBe(content);
  });

  test("MariaDB and PostgreSQL read the declared value of a key with another spelling", async () => {
    await sh(`printf '#!/bin/sh\\nexit 101\\n' >/usr/sbin/policy-rc.d; chmod +x /usr/sbin/policy-rc.d
${installScript("-o DPkg::Options::=--force-unsafe-io mariadb-server-core postgresql")}
printf '[mysqld]\\n#max_connections = 100\\nmax-connections = 500\\nMax_Connections = 600\\nlocal-infile = 1\\nskip-local-infile\\n' >/srv/my.cnf
printf '#max_connections = 100\\nMax_Connections 500\\n' >/srv/postgresql.conf`);
    const setting = { key: "max_connections", value: "40" };
    await made("ini", { ...setting, path: "/srv/my.cnf", section: "mysqld" });
    await made("ini", { key: "local_infile", value: "1", path: "/srv/my.cnf", section: "mysqld" });
    await made("ini", { ...setting, path: "/srv/postgresql.conf" });
    expect(await sh("mariadbd --defaults-file=/srv/my.cnf --help --verbose 2>&-")).toMatch(
      /^local-infile +TRUE$.*^max-connections +40$/ms,
    );
    expect(
      await sh("runuser -u postgres -- /usr/lib/postgresql/*/bin/postgres -D /srv -C max_connections"),
    ).toBe("40");
  });

  test("a key behind a byte order mark logs in afterwards", async () => {
    const path = "/home/plain/.ssh/authorized_keys";
    const key = await sh(`ssh-keygen -qt ed25519 -N '' -f /run/key; cat /run/key.pub`);
    await sh(`printf '\\357\\273\\277' | cat - /run/key.pub >${path}`);
    const logIn = "ssh -i /run/key -oBatchMode=yes -oStrictHostKeyChecking=no plain@127.0.0.1 true";
    expect((await host().exec(logIn)).status).toBe(255);
    const stored = await made("authorized_key", { user: "plain", key });
    await sh(logIn);
    expect(await again("authorized_key", { user: "plain", key }, stored)).toBe("none");
  });

  test("a UTF-16 file is refused, even if the entry should be absent", async () => {
    await sh("echo DEBUG=1 | iconv -t UTF-16 | tee /srv/env >/root/.ssh/known_hosts");
    const key = await sh("cat /etc/ssh/ssh_host_ed25519_key.pub");
    expect(
      await planProblems("line", { path: "/srv/env", regexp: "^DEBUG=", state: "absent" }),
    ).toMatchObject([{ severity: "error", detail: expect.stringContaining("UTF-16") }]);
    expect(
      problem(await apply("known_host", { name: "a.invalid", key, path: "/root/.ssh/known_hosts" })),
    ).toContain("UTF-16");
  });

  test("two line steps that differ only in their anchor are refused", async () => {
    await sh("printf '[sshd]\\n[postfix]\\n' >/srv/jail.local");
    const { run } = createCircuitFixture(
      lab,
      `step "jail" {
  for_each = toset(["sshd", "postfix"])
  line {
    path         = "/srv/jail.local"
    line         = "enabled = true"
    insert_after = each.key
  }
}`,
    );
    const output = await run("apply -auto-approve", 1);
    expect(output).toContain("use ini or block steps");
    expect(await sh("cat /srv/jail.local")).toBe("[sshd]\n[postfix]");
  });
});
