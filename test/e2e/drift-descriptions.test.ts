/** `conn3x plan` and `conn3x drift` name an SSH key, a firewall rule and a group membership that were added on the host. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { publicKey } from "../contract/public-keys.ts";
import { findEngines } from "../engines/engine.ts";
import { describeLab, labHosts } from "../support/lab/for-tests.ts";
import { conn3x } from "./conn3x.ts";

describeLab("descriptions of drift", () => {
  const lab = labHosts(1);
  let directory: string;
  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), "conn3x-descriptions-"));
  });
  afterAll(() => rmSync(directory, { recursive: true, force: true }));

  /** Returns the output of a command, without the line breaks that depend on the width. */
  async function run(status: number, ...args: string[]): Promise<string> {
    const result = await conn3x(directory, ...args);
    expect(result.status, result.output).toBe(status);
    return result.output.replace(/\s+/g, " ");
  }

  test("name an extra key, an extra firewall rule and an extra group", { timeout: 300_000 }, async () => {
    const [host] = lab.hosts;
    await host.must("useradd -m kim; groupadd ops; apt-get install -y --no-install-recommends nftables");
    writeFileSync(
      join(directory, "main.circuit.hcl"),
      `circuit "web" {
  hosts = {
    web1 = { address = "${host.address}", host_key = "${host.hostKey}" }
  }
  ssh {
    user             = "deploy"
    private_key_file = "${lab.lab.keyFile}"
    agent            = false
    become           = true
  }
  step "kim" {
    user {
      name   = "kim"
      groups = ["ops"]
    }
  }
  step "keys" {
    authorized_key {
      user      = "kim"
      key       = "${publicKey(1)}"
      exclusive = true
    }
  }
  step "ssh" {
    firewall_rule {
      backend = "nftables"
      port    = "22"
    }
  }
  step "rest" {
    firewall_rule {
      backend = "nftables"
      action  = "reject"
    }
  }
}
`,
    );
    await run(0, "apply", "-auto-approve");
    const fingerprint =
      await host.must(`set -e; echo '${publicKey(2)} alice@laptop' >>~kim/.ssh/authorized_keys
usermod -aG sudo kim
nft insert rule inet conn3x input tcp dport 8000 accept
ssh-keygen -lf ~kim/.ssh/authorized_keys | tail -n 1 | cut -d' ' -f2`);
    const key = `The file has an extra key: ssh-ed25519 ${fingerprint.trim()} (alice@laptop).`;
    const rule = "The live ruleset has an extra rule: `tcp dport 8000 accept`.";

    for (const engine of [[], ...findEngines().map(({ program }) => [`-engine=${program}`])]) {
      const drift = await run(2, "drift", ...engine);
      for (const sentence of [key, rule]) expect(drift).toContain(sentence);
      expect(drift).toContain('groups: expected ["ops"], found ["ops", "sudo"]');
      expect(drift).not.toMatch(/exclusive|in_sync|will be/);
      // The rules that Conn3x wrote are recognised, although nft lists some of them in another spelling.
      expect(drift.replaceAll(rule, "")).not.toContain("ruleset");

      const plan = await run(0, "plan", ...engine);
      for (const sentence of [key, rule]) expect(plan).toContain(`${sentence} It will be removed.`);
      const membership = "also removes the user from sudo";
      expect(plan).toContain(membership);
      expect(plan.replace(membership, "")).not.toMatch(/exclusive|in_sync|also /);
    }

    await run(0, "apply", "-auto-approve");
    await run(0, "drift");
  });
});
