/**
 * Host key verification under `accept-new`, against a real sshd. OpenSSH's own client is the oracle for every case.
 */
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { raw } from "../../../src/host/shell/script.ts";
import type { HostError } from "../../../src/host/ssh/host-error.ts";
import type { SshLoginSettings } from "../../../src/host/ssh/login/login.ts";
import { resolveLogin } from "../../../src/host/ssh/login/login-defaults.ts";
import { createSessionPool } from "../../../src/host/ssh/session-pool.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";

const lab = labHosts(1);
const host = () => lab.hosts[0]!;
const directory = mkdtempSync(join(tmpdir(), "conn3x-host-keys-"));
afterAll(() => rmSync(directory, { recursive: true }));

const knownHosts = join(directory, "known_hosts");
const revokedKeys = join(directory, "revoked");
const config = join(directory, "config");

/** Creates a key pair and returns its public key as `TYPE BASE64`. */
function createKey(name: string, type = "ed25519"): string {
  execFileSync("ssh-keygen", ["-q", "-t", type, "-N", "", "-C", "", "-f", join(directory, name)]);
  return readFileSync(join(directory, `${name}.pub`), "utf8").trim();
}

interface Scenario {
  readonly address?: string;
  readonly known?: string;
  readonly revoked?: string;
  readonly options?: string;
}

/** The proxy command connects every address to the lab host, so no test traffic goes to the address itself. */
function writeFiles({ known = "", revoked = "", options = "" }: Scenario): void {
  writeFileSync(knownHosts, `${known}\n`);
  writeFileSync(revokedKeys, `${revoked}\n`);
  writeFileSync(
    config,
    `${options}
ProxyCommand busybox nc ${host().address} 22
User deploy
IdentityFile ${lab.lab.keyFile}
IdentityAgent none
StrictHostKeyChecking accept-new
UserKnownHostsFile ${knownHosts}
GlobalKnownHostsFile /dev/null
RevokedHostKeys ${revokedKeys}
`,
  );
}

/** Returns the error of a login with Conn3x, or undefined if the login succeeds. */
async function loginError(
  scenario: Scenario,
  settings: Partial<SshLoginSettings> = {},
): Promise<HostError | undefined> {
  writeFiles(scenario);
  const pool = createSessionPool();
  const login = resolveLogin({ address: scenario.address ?? "web", sshConfigFile: config, ...settings });
  try {
    await pool.session(login).query(raw("true"));
    return undefined;
  } catch (error) {
    return error as HostError;
  } finally {
    await pool.close();
  }
}

function opensshAccepts(scenario: Scenario): boolean {
  writeFiles(scenario);
  return spawnSync("ssh", ["-F", config, "-oBatchMode=yes", scenario.address ?? "web", "true"]).status === 0;
}

describeLab("known_hosts names", () => {
  const otherKey = createKey("other");

  test.each([
    ["fd00:0::2", "fd00::2", ""],
    ["FD00:0000:0:0:0:0:0:0002", "fd00::2", ""],
    ["fd00:0::2", "[fd00::2]:2222", "Port 2222"],
    ["::ffff:7f00:2", "::ffff:127.0.0.2", ""],
    ["127.2", "127.0.0.2", ""],
    ["0x7f.0.0.02", "127.0.0.2", ""],
    ["2130706434", "127.0.0.2", ""],
    ["web", "fd00::2", "HostName fd00:0::2"],
    ["web", "gateway", "HostKeyAlias GateWay"],
    ["web", "12345678", "HostKeyAlias 12345678"],
  ])("refuses a changed key of %s that is recorded as %s (%s)", async (address, name, options) => {
    const changed = { address, options, known: `${name} ${otherKey}` };
    expect(opensshAccepts(changed)).toBe(false);
    expect(await loginError(changed)).toMatchObject({ code: "host_key_changed" });

    expect(await loginError({ address, options })).toBeUndefined();
    expect(spawnSync("ssh-keygen", ["-F", name, "-f", knownHosts]).status).toBe(0);
  });

  test("refuses a changed key that is recorded under the hash of a numeric alias", async () => {
    writeFiles({ known: `12345678 ${otherKey}` });
    execFileSync("ssh-keygen", ["-H", "-f", knownHosts], { stdio: "ignore" });
    const changed = { options: "HostKeyAlias 12345678", known: readFileSync(knownHosts, "utf8") };
    expect(opensshAccepts(changed)).toBe(false);
    expect(await loginError(changed)).toMatchObject({ code: "host_key_changed" });
  });

  test("still uses an entry that is recorded under a non-canonical address", async () => {
    const known = `fd00:0::2 ${otherKey}`;
    for (const address of ["fd00:0::2", "fd00::2"])
      expect(await loginError({ address, known })).toMatchObject({ code: "host_key_changed" });
  });

  test.each(["ssh2", "openssh"] as const)("records no key when checking is off (%s)", async (transport) => {
    const knownHostsFile = join(directory, `unchecked-${transport}`);
    expect(await loginError({}, { transport, knownHostsFile, hostKeyChecking: "off" })).toBeUndefined();
    expect(existsSync(knownHostsFile)).toBe(false);
  });
});

describeLab("revoked certificate authorities", () => {
  const authority = createKey("authority");
  const unrelated = createKey("unrelated");
  let certificate: string;

  /** Makes sshd present a certificate for its key of the given type, and no other certificate. */
  async function installCertificate(type: string): Promise<string> {
    const key = `/etc/ssh/certified_${type}`;
    const file = join(directory, `host-${type}`);
    writeFileSync(
      `${file}.pub`,
      await host().must(`ssh-keygen -q -t ${type} -N '' -C '' -f ${key} && cat ${key}.pub`),
    );
    execFileSync("ssh-keygen", ["-q", "-s", join(directory, "authority"), "-h", "-I", "web", `${file}.pub`]);
    const signed = readFileSync(`${file}-cert.pub`, "utf8");
    await host().must(
      `cat >${key}-cert.pub
       printf 'HostKey ${key}\\nHostCertificate ${key}-cert.pub\\n' >/etc/ssh/sshd_config.d/zz-test.conf
       systemctl reset-failed ssh; systemctl restart ssh`,
      signed,
    );
    return signed.split(" ").slice(0, 2).join(" ");
  }

  test("accepts a host that has no certificate", async () => {
    const scenario = { known: `@revoked * ${authority}` };
    expect(opensshAccepts(scenario)).toBe(true);
    expect(await loginError(scenario)).toBeUndefined();
  });

  describe.each(["ed25519", "ecdsa", "rsa"])("with an %s certificate", (type) => {
    beforeAll(async () => {
      certificate = await installCertificate(type);
    });

    test.each<[string, () => Scenario, boolean]>([
      ["the authority is marked @revoked", () => ({ known: `@revoked * ${authority}` }), false],
      ["the authority is in RevokedHostKeys", () => ({ revoked: authority }), false],
      ["the certificate is marked @revoked", () => ({ known: `@revoked * ${certificate}` }), false],
      ["another key is revoked", () => ({ known: `@revoked * ${unrelated}`, revoked: unrelated }), true],
      ["the authority is revoked for another host", () => ({ known: `@revoked db ${authority}` }), true],
    ])("agrees with OpenSSH when %s", async (_, scenario, isAccepted) => {
      expect(opensshAccepts(scenario())).toBe(isAccepted);
      expect((await loginError(scenario()))?.code).toBe(isAccepted ? undefined : "host_key_changed");
      expect(spawnSync("ssh-keygen", ["-F", "web", "-f", knownHosts], { encoding: "utf8" }).stdout).toMatch(
        isAccepted ? /^web /m : /^(?![\s\S]*^web )/m,
      );
    });
  });
});
