/** Checks that the removal of a user reports the access that remains, and that one apply can revoke it. */
import { readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { openWorkspace } from "../../engines/workspace.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createCircuitFixture } from "../circuit-fixture.ts";
import { providerFile } from "../conn3x.ts";

const lab = labHosts(1);
const sh = (script: string) => lab.hosts[0]!.must(script);
const user = (step: string, name: string, more = "") =>
  `step "${step}" {\n user {\n name = "${name}"\n ${more}\n }\n }\n`;
const absent = 'state = "absent"\n end_processes = true';

describeLab("offboarding", () => {
  test("warns only about accounts that keep their access, and the advice deletes a busy account", async () => {
    const steps = [
      user("bob", "bob", 'groups = ["sudo"]\n password_hash = "$6$salt$hash"'),
      user("daemon", "shop", "system = true"),
      user("expired", "eve", 'groups = ["sudo"]\n expires = "2001-01-01"'),
      user("login", "deploy"),
      user("old", "carol", 'groups = ["sudo"]'),
    ].join("");
    const { directory, run } = createCircuitFixture(lab, steps);
    const file = join(directory, "main.circuit.hcl");
    const original = readFileSync(file, "utf8");
    const replaceSteps = (others: string) =>
      writeFileSync(
        file,
        original.replace(steps, () => user("renamed", "carol") + others),
      );
    await run("apply -auto-approve");
    await sh(`systemd-run -q -u session -p Type=exec --uid bob sh -c 'trap "" TERM; sleep infinity'
# Neither process is in a list of the processes that have the host's root directory.
systemd-run -q -u hopper -p ExitType=cgroup --uid bob perl -e 'local $SIG{TERM} = "IGNORE"; while (1) { fork and exit; select undef, undef, undef, 0.01 }'
systemd-run -q -u jailed perl -MPOSIX -e 'my $uid = getpwnam "bob"; chroot "/srv"; setuid $uid; sleep'`);

    replaceSteps("");
    const planned = await run("plan");
    expect(planned).toMatch(/user bob .*access will be revoked/);
    // Conn3x never locks the account that it logs in with.
    expect(new Set(planned.match(/(?<=The account )\w+(?= stays)/g))).toEqual(new Set(["deploy"]));

    replaceSteps(user("login", "deploy", absent));
    expect(await run("plan", 1)).toContain("cannot end the processes of that user");

    expect(await sh("systemctl is-active hopper jailed")).toBe("active\nactive\n");
    replaceSteps(user("leaver", "bob", absent));
    const output = await run("apply -auto-approve");
    expect(output).toContain("ends the user's processes");
    expect(output).not.toMatch(/The account (?!deploy)\w+ stays/);
    expect(await sh("grep -w bob /etc/passwd /etc/group; systemctl is-active session; :")).toBe("failed\n");
    expect(await sh("systemctl is-active hopper jailed; :")).not.toMatch(/^active/m);
  });

  test("plain OpenTofu names each account that loses its access, and does not warn about a replaced file", async () => {
    const accounts =
      'step "admins" {\nfor_each = var.names\nuser {\nname = each.key\ngroups = ["sudo"]\n}\n}\n';
    const note =
      'step "note" {\nfile {\npath = "/root/note"\ncontent = "x"\n}\nlifecycle { create_before_destroy = true }\n}\n';
    const { directory, run } = createCircuitFixture(
      lab,
      note + accounts,
      'variable "names" { type = set(string) }',
    );
    const provider = { directory: dirname(providerFile) };
    const workspace = openWorkspace({ engine: findEngines()[0]!, directory, files: {}, provider });
    async function listWarnings(...args: readonly string[]) {
      const { status, stdout, stderr } = await workspace.run([
        "apply",
        "-auto-approve",
        "-no-color",
        ...args,
      ]);
      expect(status, stdout + stderr).toBe(0);
      return [...new Set(stdout.match(/(?<=Warning: )(?!Provider development overrides).*/g))].sort();
    }
    await run("compile");
    await listWarnings('-var=names=["ann", "ben"]');
    expect(await listWarnings("-var=names=[]", '-replace=conn3x_file.test__note["web1"]')).toEqual([
      expect.stringMatching(/^Access will be revoked.*"ann"/),
      expect.stringMatching(/^Access will be revoked.*"ben"/),
      'Change has side effects on the host: conn3x_user "ann"',
      'Change has side effects on the host: conn3x_user "ben"',
    ]);
    expect(await sh("cat /root/note")).toBe("x");
  });
});
