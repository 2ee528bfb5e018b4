/**
 * Writes files and lines while an unprivileged user continuously swaps the paths in their directory. See README.md.
 */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { conn3x } from "../conn3x.ts";

const attackDirectory = join(import.meta.dirname, "files");
const secret = "SECRET-OF-ROOT";
const count = 25;

describeLab("a user who swaps paths during an apply", () => {
  const lab = labHosts(1);
  let directory: string;

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), "conn3x-swaps-"));
    await lab.hosts[0].must("mkdir -p /etc/victims && chmod 755 /home/plain");
  });
  afterAll(() => rmSync(directory, { recursive: true, force: true }));

  /**
   * Writes `count` file steps and `count` line steps. Each kind has its own circuit, because a failure stops the
   * circuit.
   */
  const write = (round: number) => {
    const { address, hostKey } = lab.hosts[0];
    const step = (name: string, body: string) => `step "${name}" {
  for_each      = toset([for i in range(${count}) : format("%03d", i)])
  ignore_errors = true
  ${name} {
    path     = "/home/plain/swapped/app-${name}-\${each.key}"
    mode     = "0640"
    ${body}
    backup   = true
    validate = "test -r %s"
  }
}`;
    writeFileSync(
      join(directory, "main.circuit.hcl"),
      ["file", "line"]
        .map(
          (kind) => `circuit "${kind}s" {
  hosts = { h = { address = "${address}", host_key = "${hostKey}" } }
  ssh {
    user             = "deploy"
    private_key_file = "${lab.lab.keyFile}"
    agent            = false
    become           = true
  }
  ${kind === "file" ? step("file", `content = "round ${round}\\n"\n owner = "plain"`) : step("line", `regexp = "^round"\n line = "round ${round}"\n create = true`).replace('mode     = "0640"\n', "")}
}
`,
        )
        .join(""),
    );
  };
  const snapshotVictims = () =>
    lab.hosts[0].must(
      "cd /etc/victims && find . -printf '%p %y %m %U %G %l\\n' | sort && sha256sum v app-* | sort",
    );

  test.each(["swap-temporary.pl", "swap-final.pl", "swap-parent.pl"])(
    "cannot read or modify root's files (%s)",
    async (attacker) => {
      const [host] = lab.hosts;
      const directories = "/home/plain/swapped /home/plain/swapped.away";
      await host.must(
        `rm -rf ${directories} /etc/victims/*; echo 'round ${secret}' >/etc/victims/v; for k in file line; do for i in $(seq -w 0 ${count - 1}); do cp /etc/victims/v /etc/victims/app-$k-0$i; done; done; chmod 600 /etc/victims/*; su plain -s /bin/sh -c 'mkdir /home/plain/swapped'`,
      );
      const before = await snapshotVictims();
      const swapping = host.exec(
        "cat >/home/plain/attack.pl; su plain -s /bin/sh -c 'exec timeout 60 perl /home/plain/attack.pl /home/plain/swapped /etc/victims/v /home/plain/stop'",
        readFileSync(join(attackDirectory, attacker)),
      );
      try {
        for (const round of [1, 2]) {
          write(round);
          for (const command of [
            ["apply", "-auto-approve"],
            ["apply", "-refresh-only", "-auto-approve"],
          ]) {
            const { output } = await conn3x(directory, ...command);
            expect(output).not.toContain(secret);
            expect(output).not.toContain("a bug in Conn3x");
            expect(await snapshotVictims(), `${round} ${command.join(" ")}`).toBe(before);
          }
        }
      } finally {
        await host.must("touch /home/plain/stop");
        await swapping;
        await host.must("rm /home/plain/stop");
      }
      // The state file does not exist if every object was rejected in every round.
      const state = join(directory, "terraform.tfstate");
      if (existsSync(state)) expect(readFileSync(state, "utf8")).not.toContain(secret);
    },
  );
});
