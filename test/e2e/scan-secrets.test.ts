/** Tests the file in which `conn3x scan` hands the secrets of a real host over, with sops as the oracle. */
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { createEncryptionTools, hasEncryptionTools } from "../engines/decryption/encryption-tools.ts";
import { enableServerPackages } from "../support/lab/base-files.ts";
import { describeLab, labHosts } from "../support/lab/for-tests.ts";
import { readUnpacked } from "../support/secret-traces.ts";
import { conn3x, conn3xWithEnvironment } from "./conn3x.ts";

vi.setConfig({ testTimeout: 200_000 });

describeLab("conn3x scan -age-recipient", () => {
  const lab = labHosts(1);
  const tools = createEncryptionTools();
  const { directory } = tools;

  test.runIf(hasEncryptionTools)("rejects a private key before it connects, without showing it", async () => {
    const { identity } = tools.createKey();
    const { status, output } = await conn3x(
      directory,
      "scan",
      "root@127.0.0.1:1",
      "-age-recipient",
      identity,
    );
    expect([status, output]).toEqual([1, expect.stringContaining("is not a public age key")]);
    expect(output).not.toContain(identity);
  });

  test.runIf(hasEncryptionTools)(
    "encrypts the secrets for each recipient, and edits php.ini by line",
    async () => {
      const host = lab.hosts[0]!;
      await host.must(`set -e; ${enableServerPackages}
DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends php-cli >/dev/null
sed -i 's/^memory_limit =.*/memory_limit = 1G/; s/^mysqli.default_pw =/& tulip-4711/' /etc/php/*/cli/php.ini
umask 077; echo tulip-4711 >/etc/db; printf '\\377\\0' >/etc/key_unencrypted
printf 'local\\tall é \${x}\\r\\n\\n' >/etc/hba; printf 'e\\314\\201 \\n' >/etc/decomposed`);
      const keys = [tools.createKey(), tools.createKey()];
      const login = ["-private-key", lab.lab.keyFile, "-known-hosts", lab.lab.knownHostsFile];
      const recipients = keys.flatMap(({ recipient }) => ["-age-recipient", recipient]);
      const scan = await conn3x(
        directory,
        "scan",
        `deploy@${host.address}`,
        "-log",
        "log",
        ...login,
        ...recipients,
      );
      expect([scan.status, scan.output]).toEqual([0, expect.stringMatching(/php\.ini\n.*Verified: /s)]);
      expect(scan.output).not.toContain("Warning");

      const out = join(directory, "scanned");
      const circuit = join(out, "main.circuit.hcl");
      expect(readFileSync(circuit, "utf8").match(/\w*line += "m.*/g)).toEqual([
        'line   = "memory_limit = 1G"',
        'secret_line = "mysqli.default_pw = ${local.scanned_secrets.db}"',
      ]);
      expect(statSync(circuit).mode & 0o777).toBe(0o600);
      const decrypted = tools.run("sops", ["decrypt", "scanned/secrets.sops.json"], {
        SOPS_AGE_KEY: keys[0]!.identity,
      });
      expect(JSON.parse(String(decrypted))).toMatchObject({
        db: "tulip-4711",
        key_unencrypted: "/wA=",
        hba: "local\tall é ${x}\r\n\n",
        decomposed: "ZcyBIAo=",
      });

      const environment = { SOPS_AGE_KEY: keys[1]!.identity };
      const applied = await conn3xWithEnvironment(out, ["apply", "-adopt", "-auto-approve"], environment);
      expect(applied.output).toContain("Apply complete! 0 of 1 host changed.");
      const written = readdirSync(directory, { recursive: true, withFileTypes: true })
        .filter((entry) => entry.isFile())
        .map(({ parentPath, name }) => readUnpacked(join(parentPath, name)));
      expect([scan.output, applied.output, ...written].join()).not.toContain("tulip");
    },
  );
});
