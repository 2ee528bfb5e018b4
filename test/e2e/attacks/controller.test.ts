/**
 * Controller-side safeguards whose effect shows on a real host: `-untrusted`, numeric modes and CI logging commands.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createCircuitFixture } from "../circuit-fixture.ts";

const lab = labHosts(1);
const host = () => lab.hosts[0]!;

describeLab("on a lab host", () => {
  test("-untrusted does not run custom_facts as root, which -no-exec allows", async () => {
    const facts = 'step "facts" {\ncustom_facts {\nread = "id -un >/run/planned; echo {}"\n}\n}';
    const { run } = createCircuitFixture(lab, facts);
    expect(await run("plan -untrusted", 1)).toContain("Not allowed with -untrusted");
    await host().must("test ! -e /run/planned");
    await run("plan -no-exec");
    expect(await host().must("cat /run/planned")).toBe("root\n");
  });

  test("an unquoted key_mode: 0400 in an inventory keeps the file private", async () => {
    const mode = 'provider::conn3x::ansible_inventory("hosts.yml").web.vars.key_mode';
    const file = `step "key" {\nfile {\npath = "/etc/app.key"\ncontent = "key"\nmode = ${mode}\n}\n}`;
    const { directory, run } = createCircuitFixture(lab, file);
    writeFileSync(join(directory, "hosts.yml"), "all:\n  hosts:\n    web:\n      key_mode: 0400\n");
    await run("apply -auto-approve");
    expect(await host().must("stat -c %a /etc/app.key")).toBe("400\n");
  });

  test("the output of a host cannot issue CI logging commands", async () => {
    await host().must("printf '::error::forged\\n##[error]forged\\n' >/etc/forged");
    const { run } = createCircuitFixture(lab, 'step "any" {\ncommand {\nrun = "true"\n}\n}');
    const output = await run("run -- cat /etc/forged");
    expect(output).toContain("| ::error::forged | ##\\[error]forged");
  });
});
