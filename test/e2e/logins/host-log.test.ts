/**
 * Tests the output of `-log` and `-v` on real hosts with every engine. Every login and step contains secrets, and none
 * may be logged.
 */
import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { findEngines, withTitles } from "../../engines/engine.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { cliFile } from "../conn3x.ts";

const secrets = {
  passphrase: "qz-phrase-51c0de",
  password: "qz-login-7f3a19",
  content: "qz-content-0a9b8c",
  line: "qz-line-1f2e3d",
  derived: "qz-derived-6a5b4c",
  environment: "qz-it's-2b3c4d",
  stdin: "qz-stdin-9d8e7f",
};
const env: NodeJS.ProcessEnv = {
  ...process.env,
  TF_CLI_CONFIG_FILE: "/dev/null",
  ...Object.fromEntries(Object.entries(secrets).map(([name, value]) => [`TF_VAR_${name}`, value])),
};
const secretEncodings = Object.values(secrets).flatMap((secret) => [
  secret,
  [...secret].reverse().join(""),
  Buffer.from(secret).toString("base64").slice(0, 12),
]);

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "conn3x-host-log-"));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

function conn3x(...args: readonly string[]) {
  const { status, stdout, stderr } = spawnSync(process.execPath, [cliFile, ...args], {
    cwd: directory,
    encoding: "utf8",
    env,
  });
  return { status, stdout, stderr };
}

describeLab("-log", () => {
  const lab = labHosts(2);

  /**
   * Sets up the secrets. The first host uses an encrypted key, the second uses a password, and sudo requires a password
   * on both.
   */
  async function setUpSecrets(): Promise<void> {
    const [one, two] = [lab.hosts[0]!, lab.hosts[1]!];
    const key = join(directory, "key");
    spawnSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", secrets.passphrase, "-f", key]);
    for (const host of [one, two]) {
      await host.must("cat >>/home/plain/.ssh/authorized_keys", readFileSync(`${key}.pub`, "utf8"));
      await host.must(
        `chpasswd; echo 'plain ALL=(ALL) ALL' >/etc/sudoers.d/zz-test
         echo 'PasswordAuthentication yes' >/etc/ssh/sshd_config.d/zz-test.conf
         touch /srv/lines; chmod 600 /srv/lines
         systemctl reset-failed ssh; systemctl restart ssh`,
        `plain:${secrets.password}\n`,
      );
    }
    const text = `
${Object.keys(secrets)
  .map((name) => `variable "${name}" {\n  sensitive = true\n}\n`)
  .join("")}
circuit "web" {
  hosts = {
    one = { address = "${one.address}", private_key_file = "key", passphrase = var.passphrase }
    two = { address = "${two.address}", password = var.password }
  }
  ssh {
    user             = "plain"
    known_hosts_file = "${lab.lab.knownHostsFile}"
    agent            = false
    ssh_config_file  = "none"
    become           = true
    become_password  = var.password
    # PAM delays each rejected password by several seconds.
    connect_timeout  = 60
  }
  step "content" {
    file {
      path     = "/srv/content"
      content  = var.content
      mode     = "0600"
      validate = "grep -q . %s # \${strrev(var.content)}"
    }
  }
  step "line" {
    line {
      path   = "/srv/lines"
      line   = "token = \${var.line}"
      create = true
    }
  }
  step "command" {
    command {
      run                = "cat; cat /srv/content; echo $B \${strrev(var.derived)}; echo \${base64encode(var.derived)} >&2"
      stdin              = var.stdin
      secret_environment = { B = var.environment }
      only_if            = "test -n '\${strrev(var.derived)}'"
    }
  }
  step "open" {
    command {
      run = "echo open-command; cat /srv/lines"
    }
  }
}
`;
    writeFileSync(join(directory, "main.circuit.hcl"), text);
  }

  const readLog = (host: string): string => readFileSync(join(directory, "logs", `${host}.log`), "utf8");

  function expectNoSecrets(stderr: string, what: string): void {
    expect(readdirSync(join(directory, "logs"))).toEqual(["one.log", "two.log"]);
    for (const [name, text] of [
      ["one", readLog("one")],
      ["two", readLog("two")],
      ["-v", stderr],
    ] as const)
      for (const form of secretEncodings)
        expect(text.includes(form), `${what}: ${name} has ${form}`).toBe(false);
    expect(statSync(join(directory, "logs/one.log")).mode & 0o777).toBe(0o600);
  }

  const engines = [
    ["the embedded engine", []] as const,
    ...withTitles(findEngines()).map(([title, { program }]) => [title, [`-engine=${program}`]] as const),
  ];

  describe.each(engines)("with %s", (_, flags) => {
    test("logs logins, requests and responses without any secret", { timeout: 240_000 }, async () => {
      await setUpSecrets();
      for (const [command, ...rest] of [
        ["apply", "-auto-approve"],
        ["plan", "-json"],
        ["drift"],
        ["destroy", "-auto-approve"],
      ] as const) {
        const { status, stderr } = conn3x(command, "-v", "-log=logs", ...flags, ...rest);
        expect([command, status, stderr]).toEqual([command, 0, expect.any(String)]);
        expectNoSecrets(stderr, command);
        expect(stderr).toMatch(/^one: logged in after /m);
        expect(stderr).toMatch(/^two: logged in after /m);
      }
      expect(readLog("one")).toContain("trying key SHA256:");
      expect(readLog("two")).toContain("trying password");
      for (const text of [readLog("one"), readLog("two")]) {
        expect(text).toContain(" port 22 as plain (become user: root with sudo)");
        expect(text).toContain("host key SHA256:");
        expect(text).toMatch(/#\d+ file:\n {4}write \/srv\/content: 17 bytes/);
        expect(text).toMatch(/#\d+ command to run the command:/);
        expect(text).toMatch(/#\d+ command finished after [\d.]+ s, status 0/);
        expect(text.includes("open-command")).toBe(flags.length === 0);
      }
    });
  });

  test("logs failed logins and the attempted methods without the passwords", async () => {
    await setUpSecrets();
    env.TF_VAR_password = "qz-wrong-aaaaaa";
    try {
      const { status, stderr } = conn3x("apply", "-auto-approve", "-v", "-log=logs");
      expect(status).toBe(1);
      const reported = stderr.split("\n").filter((line) => /^(one|two): /.test(line));
      expectNoSecrets(reported.join("\n"), "apply");
      for (const text of [readLog("one"), readLog("two")]) expect(text).not.toContain("qz-");
      expect(readLog("one")).toContain("rejected the become_password for plain");
      expect(readLog("two")).toMatch(/trying password\n/);
      expect(readLog("two")).toMatch(/login failed after .* refused the login as plain/);
    } finally {
      env.TF_VAR_password = secrets.password;
    }
  });

  test("logs logins with the openssh transport", async () => {
    await setUpSecrets();
    const text = readFileSync(join(directory, "main.circuit.hcl"), "utf8");
    writeFileSync(
      join(directory, "main.circuit.hcl"),
      text.replace("agent            = false", 'agent            = false\n    transport        = "openssh"'),
    );
    const { status, stderr } = conn3x("apply", "-auto-approve", "-v", "-log=logs");
    expect([status, stderr]).toEqual([0, expect.any(String)]);
    expectNoSecrets(stderr, "apply");
    expect(readLog("two")).toMatch(/logged in after /);
  });
});
