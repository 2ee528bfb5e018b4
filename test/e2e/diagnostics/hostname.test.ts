/** Tests a new host name on a host whose name server receives queries and never answers. */
import { beforeAll, expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createCircuitFixture } from "../circuit-fixture.ts";
import { defineDiagnosticCases, step } from "./diagnostic-cases.ts";

const silentServer = `use IO::Socket::INET; my $socket = IO::Socket::INET->new(LocalAddr => q(127.0.0.2:53), Proto => q(udp)) or die; sleep`;
const useServer = (address: string) =>
  `printf 'nameserver ${address}\\noptions timeout:30 attempts:5\\n' >/etc/resolv.conf`;
const rename = step("name", "hostname", 'name = "shop"');
const entry = (settings: string) => step("entry", "hosts_entry", `addresses = ["127.0.1.1"]; ${settings}`);
const summary = "sudo cannot resolve the new host name";

describeLab("a new host name", { timeout: 180_000 }, () => {
  const lab = labHosts(1);
  const triggers = defineDiagnosticCases(lab);
  const plan = (steps: string) => createCircuitFixture(lab, steps).run("plan");

  beforeAll(async () => {
    await lab.hosts[0]!.must(`set -e
echo "127.0.1.1 $(hostname) known" >>/etc/hosts
systemd-run perl -e '${silentServer}'
until grep -q 0200007F:0035 /proc/net/udp; do sleep 0.1; done
${useServer("127.0.0.2")}`);
  });

  triggers("hostname", "host-name-lookup-hangs", {
    before: entry('name = "shop10"'),
    settings: 'name = "shop"',
    detail: "hosts_entry",
  });

  test.for([
    ["an earlier hosts_entry step", entry('name = "shop"') + rename],
    ["an alias", entry('name = "shop.example.org"; aliases = ["shop"]') + rename],
    ["a name that is already in /etc/hosts", step("name", "hostname", 'name = "known"')],
    ["a name that only applies after a reboot", step("name", "hostname", 'name = "shop"; live = false')],
  ])("causes no warning with %s", async ([, steps]) => {
    expect(await plan(steps!)).not.toContain(summary);
  });

  test.for([
    ["a name server that refuses at once", useServer("127.0.0.3"), useServer("127.0.0.2")],
    ["Defaults !fqdn", "echo 'Defaults !fqdn' >/etc/sudoers.d/fqdn", "rm /etc/sudoers.d/fqdn"],
    [
      // The lab lacks the module, so a wrapper of getent answers for it.
      "nss-myhostname",
      `sed -i 's/^hosts:.*/hosts: files myhostname dns/' /etc/nsswitch.conf
printf '#!/bin/sh\\n[ "$2" = myhostname ] || exec /usr/bin/getent "$@"\\n' >/usr/local/bin/getent; chmod 755 /usr/local/bin/getent`,
      "sed -i 's/ myhostname//' /etc/nsswitch.conf; rm /usr/local/bin/getent",
    ],
  ])("causes no warning with %s", async ([, setUp, cleanUp], { onTestFinished }) => {
    onTestFinished(async () => void (await lab.hosts[0]!.must(cleanUp!)));
    await lab.hosts[0]!.must(setUp!);
    expect(await plan(rename)).not.toContain(summary);
  });

  test("is named as the cause if sudo then hangs in a later step", async () => {
    const later = step("later", "command", 'run = "true"');
    const provider = 'provider "conn3x" {\nssh {\nconnect_timeout = 10\nretries = 0\n}\n}';
    const output = await createCircuitFixture(lab, rename + later, provider).run("apply -auto-approve", 1);
    expect(output).toContain(summary);
    expect(output).toMatch(/sudo on \S+ did not start.*as after a hostname step.*hosts_entry/);
  });
});
