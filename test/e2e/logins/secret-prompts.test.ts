/**
 * Tests password and passphrase prompts on a terminal created by script(1), and a become password that is set in a
 * circuit.
 */
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { cliFile, conn3x } from "../conn3x.ts";

const becomePassword = "become word 815";
const phrase = "key phrase 4711";
const hasScript = spawnSync("script", ["--version"]).status === 0;

/** Runs a command on a terminal and types the reply to each expected prompt, in order. */
function runOnTerminal(
  directory: string,
  command: string,
  answers: readonly (readonly [question: string, answer: string])[],
): Promise<{ readonly status: number; readonly shown: string }> {
  return new Promise((resolve) => {
    const child = spawn("script", ["-qefc", command, "/dev/null"], { cwd: directory });
    const left = [...answers];
    let shown = "";
    let from = 0;
    child.stdout.on("data", (chunk: Buffer) => {
      shown += chunk.toString("utf8");
      const [next] = left;
      const at = next === undefined ? -1 : shown.indexOf(next[0], from);
      if (next === undefined || at < 0) return;
      from = at + next[0].length;
      left.shift();
      setTimeout(() => child.stdin.write(`${next[1]}\r`), 100);
    });
    child.on("close", (status) => resolve({ status: status ?? 128, shown }));
  });
}

describeLab("prompts for secrets", () => {
  const lab = labHosts(2);
  let directory: string;
  let locked: string;
  const file = (name: string): string => join(directory, name);

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), "conn3x-asked-"));
    locked = file("locked");
    execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", phrase, "-f", locked]);
    const publicKey = readFileSync(`${locked}.pub`, "utf8");
    for (const host of lab.hosts) {
      await host.must(
        `useradd -m -s /bin/bash careful
         echo 'careful:${becomePassword}' | chpasswd
         echo 'careful ALL=(ALL) ALL' >/etc/sudoers.d/careful
         install -d -m 700 -o careful /home/careful/.ssh
         cat >/home/careful/.ssh/authorized_keys; chown careful /home/careful/.ssh/authorized_keys`,
        publicKey + execFileSync("ssh-keygen", ["-y", "-f", lab.lab.keyFile], { encoding: "utf8" }),
      );
    }
  });
  afterAll(() => {
    if (directory) rmSync(directory, { recursive: true });
  });

  const write = (more: string, key = locked) =>
    writeFileSync(
      file("main.circuit.hcl"),
      `
variable "word" {
  sensitive = true
  default   = "${becomePassword}"
}
circuit "web" {
  hosts = { ${lab.hosts.map(({ name, address }) => `${name} = "${address}"`).join(", ")} }
  ssh {
    user             = "careful"
    private_key_file = "${key}"
    known_hosts_file = "${lab.lab.knownHostsFile}"
    ssh_config_file  = "none"
    agent            = false
    become           = true
    ${more}
  }
  step "note" {
    file {
      path    = "/etc/note"
      content = "x"
    }
  }
}
`,
    );

  const become = ["Become password: ", becomePassword] as const;
  const passphrase = (): readonly [string, string] => [`Enter passphrase for ${locked}: `, phrase];
  const count = (text: string, part: string): number => text.split(part).length - 1;

  test.runIf(hasScript).each(["ssh2", "openssh"])(
    "%s: prompts once for all hosts and never echoes the secrets",
    async (transport) => {
      write(`transport = "${transport}"`);
      const command = `${process.execPath} ${cliFile} run -K -- id -un`;
      const { status, shown } = await runOnTerminal(directory, command, [become, passphrase()]);
      expect({ status, shown }).toMatchObject({ status: 0 });
      expect(count(shown, "root")).toBe(2);
      expect(count(shown, "Become password: ")).toBe(1);
      expect(count(shown, "Enter passphrase for")).toBe(1);
      expect(shown).not.toContain(becomePassword);
      expect(shown).not.toContain(phrase);
    },
  );

  test.runIf(hasScript)(
    "plan, apply, drift and destroy also prompt, and prompt again after a wrong passphrase",
    { timeout: 60_000 },
    async () => {
      write("");
      const wrong = [`Enter passphrase for ${locked}: `, "wrong"] as const;
      const again = [`Incorrect passphrase. Enter passphrase for ${locked}: `, phrase] as const;
      for (const [words, status] of [
        ["plan -detailed-exitcode", 2],
        ["apply -auto-approve", 0],
        ["drift", 0],
        ["destroy -auto-approve", 0],
      ] as const) {
        const done = await runOnTerminal(
          directory,
          `${process.execPath} ${cliFile} ${words} -ask-become-pass`,
          [become, wrong, again],
        );
        expect(done).toMatchObject({ status });
        expect(done.shown).not.toContain(phrase);
      }
    },
  );

  test("does not prompt without a terminal", async () => {
    write("");
    const refused = await conn3x(directory, "plan", "-K");
    expect(refused).toMatchObject({ status: 1 });
    expect(refused.output).toContain("-ask-become-pass requires a terminal");
    const unasked = await conn3x(directory, "run", "--", "id");
    expect(unasked).toMatchObject({ status: 1 });
    expect(unasked.output).toContain("is encrypted");
    expect(unasked.output).not.toContain("Enter passphrase for");
  });

  test("a become password from a circuit appears in neither the state nor the output", async () => {
    write("become_password = var.word", lab.lab.keyFile);
    const applied = await conn3x(directory, "apply", "-auto-approve");
    expect(applied).toMatchObject({ status: 0 });
    const planned = await conn3x(directory, "plan", "-detailed-exitcode");
    expect(planned).toMatchObject({ status: 0 });
    const stored = readFileSync(file("terraform.tfstate"), "utf8");
    for (const text of [applied.output, planned.output, stored]) expect(text).not.toContain(becomePassword);
    for (const host of lab.hosts) {
      expect(await host.must("cat /etc/note")).toBe("x");
      const journal = await host.must("journalctl --sync; journalctl -q | grep -v careful:");
      expect(journal).toContain("Accepted publickey");
      expect(journal).not.toContain(becomePassword);
    }
    expect(await conn3x(directory, "destroy", "-auto-approve")).toMatchObject({ status: 0 });
  });
});
