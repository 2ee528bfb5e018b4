import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { SshLoginSettings } from "../login/login.ts";
import { resolveLogin } from "../login/login-defaults.ts";
import { type JumpHostRoute, resolveJumpPath } from "./jump-host-route.ts";

let directory: string;
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), "conn3x-route-"));
});
afterAll(() => rmSync(directory, { recursive: true }));

function resolvePath(config: string, changes: Partial<SshLoginSettings> = {}): Promise<JumpHostRoute> {
  const sshConfigFile = join(directory, "config");
  writeFileSync(sshConfigFile, config);
  return resolveJumpPath(
    resolveLogin({ user: "me", ...changes, sshConfigFile, address: changes.address ?? "target" }),
  );
}

/** Returns `user@address:port` for each hop, from the target host back to the controller. */
function listHops({ login, via }: JumpHostRoute): string[] {
  const here = `${login.user}@${login.address}:${login.port}`;
  if (via === "network") return [here];
  return "command" in via ? [here, via.command] : [here, ...listHops(via.jumpHost)];
}
const previousHop = ({ via }: JumpHostRoute): JumpHostRoute => {
  if (via === "network" || !("jumpHost" in via)) return expect.fail("there should be a hop");
  return via.jumpHost;
};

describe("resolveJumpPath", () => {
  it("connects directly by default", async () => {
    expect(listHops(await resolvePath(""))).toEqual(["me@target:22"]);
  });

  it("moves only the target to a new address, and keeps the settings of its alias", async () => {
    const route = await resolvePath("Host target\nPort 2022\nProxyJump one\n", { movedAddress: "192.0.2.6" });
    expect(listHops(route)).toEqual(["me@192.0.2.6:2022", "me@one:22"]);
  });

  it("keeps the order of jump hosts from proxy_jump, ProxyJump and bastions", async () => {
    const jumps = "a@one:2022,two,ssh://c@[2001:db8::1]:7";
    const wanted = ["me@target:22", "c@2001:db8::1:7", "me@two:22", "a@one:2022"];
    expect(listHops(await resolvePath("", { proxyJump: jumps }))).toEqual(wanted);
    expect(listHops(await resolvePath(`Host target\n  ProxyJump ${jumps}\n`))).toEqual(wanted);
    const bastions = [
      { address: "one", user: "a", port: 2022 },
      { address: "two" },
      { address: "2001:db8::1", user: "c", port: 7 },
    ];
    expect(listHops(await resolvePath("", { bastions }))).toEqual(wanted);
  });

  it("applies ssh_config to each hop, including the route to the first jump host", async () => {
    const config =
      "Host target\n  ProxyJump one\nHost one\n  HostName 10.0.0.1\n  User x\n  ProxyJump two\nHost two\n  ProxyCommand nc %h %p\n";
    expect(listHops(await resolvePath(config))).toEqual([
      "me@target:22",
      "x@10.0.0.1:22",
      "me@two:22",
      "nc two 22",
    ]);
  });

  it("prefers the login's proxy settings to ssh_config, including none", async () => {
    const config = "Host target\n  ProxyJump one\n";
    expect(listHops(await resolvePath(config, { proxyJump: "none" }))).toEqual(["me@target:22"]);
    expect(listHops(await resolvePath(config, { proxyJump: "two" }))).toEqual(["me@target:22", "me@two:22"]);
    expect(listHops(await resolvePath(config, { proxyCommand: "nc %h" }))).toEqual([
      "me@target:22",
      "nc target",
    ]);
  });

  it("rejects a circular or endless path and lists its hops", async () => {
    await expect(resolvePath("ProxyJump jump\n", { address: "jump" })).rejects.toMatchObject({
      code: "login_settings",
      message: "The jump hosts for jump form a loop: me@jump:22 via me@jump:22",
    });
    await expect(
      resolvePath("Host a\n  ProxyJump b\nHost b\n  ProxyJump a\n", { address: "a" }),
    ).rejects.toMatchObject({
      message: "The jump hosts for a form a loop: me@a:22 via me@b:22 via me@a:22",
    });
    await expect(resolvePath("ProxyJump %h-x\n")).rejects.toMatchObject({ code: "login_settings" });
  });

  it("rejects malformed jump hosts", async () => {
    for (const proxyJump of ["a,,b", "a:port", "[::1", ""]) {
      await expect(resolvePath("", { proxyJump })).rejects.toMatchObject({ code: "login_settings" });
    }
  });
});

describe("the login of a jump host", () => {
  const outer: Partial<SshLoginSettings> = {
    privateKey: "key",
    passphrase: "words",
    password: "secret",
    hostKey: "ssh-ed25519 AAAA",
    becomePassword: "other secret",
    become: true,
    hostKeyChecking: "accept-new",
    knownHostsFile: "/known",
  };

  it("inherits the private key and host key checking, but not passwords or the host key", async () => {
    const { login } = previousHop(await resolvePath("", { ...outer, proxyJump: "jump" }));
    expect(login).toMatchObject({
      privateKey: "key",
      passphrase: "words",
      hostKeyChecking: "accept-new",
      become: false,
    });
    expect(login.knownHostsFiles).toEqual(["/known"]);
    expect(JSON.stringify(login)).not.toContain("secret");
    expect(login.hostKey).toBeUndefined();
  });

  it.each([
    ["off", "yes", "strict"],
    ["off", "accept-new", "accept-new"],
    ["accept-new", "ask", "strict"],
    ["strict", "no", "strict"],
  ] as const)(
    "inherited host_key_checking = %s does not weaken a jump host with StrictHostKeyChecking %s",
    async (hostKeyChecking, configured, expected) => {
      const config = `Host jump\n  StrictHostKeyChecking ${configured}\n`;
      const inherited = previousHop(await resolvePath(config, { hostKeyChecking, proxyJump: "jump" }));
      expect(inherited.login.hostKeyChecking).toBe(expected);
      const own = previousHop(
        await resolvePath(config, { bastions: [{ address: "jump", hostKeyChecking }] }),
      );
      expect(own.login.hostKeyChecking).toBe(hostKeyChecking);
    },
  );

  it.each([
    [{ hostKeyChecking: "off" }, "/configured"],
    [{ hostKeyChecking: "off", knownHostsFile: "/known" }, "/known"],
    [{ hostKeyChecking: "off", knownHostsFile: "/dev/null" }, "/configured"],
    [{ hostKeyChecking: "accept-new", knownHostsFile: "/dev/null" }, "/configured"],
  ] as const)("verifies a jump host although the target has %j", async (settings, file) => {
    const config = "UserKnownHostsFile /configured\n";
    const route = await resolvePath(config, { ...settings, proxyJump: "one,two" });
    expect(route.login.hostKeyChecking).toBe(settings.hostKeyChecking);
    for (const { login } of [previousHop(route), previousHop(previousHop(route))])
      expect(login).toMatchObject({ hostKeyChecking: "strict", knownHostsFiles: [file] });
  });

  it("does not verify a jump host whose own ssh_config entry turns checking off", async () => {
    const config = "Host jump\n  StrictHostKeyChecking no\n";
    const route = await resolvePath(config, { hostKeyChecking: "off", proxyJump: "jump" });
    expect(previousHop(route).login.hostKeyChecking).toBe("off");
  });

  it("inherits from the target host and not from the next jump host", async () => {
    const bastions = [
      { address: "one" },
      { address: "two", user: "x", privateKeyFile: "/two", password: "for two" },
    ];
    const one = previousHop(previousHop(await resolvePath("", { ...outer, bastions })));
    expect(one.login).toMatchObject({ address: "one", user: "me", privateKey: "key", passphrase: "words" });
    expect([one.login.privateKeyFile, one.login.password]).toEqual([undefined, undefined]);
  });

  it("prefers its own settings, and takes the user and port from ssh_config", async () => {
    const bastions = [{ address: "jump", privateKeyFile: "/own", password: "own", hostKey: "SHA256:x" }];
    const { login } = previousHop(
      await resolvePath("Host jump\n  User filed\n  Port 9\n", { ...outer, bastions }),
    );
    expect(login).toMatchObject({
      privateKeyFile: "/own",
      password: "own",
      hostKey: "SHA256:x",
      user: "filed",
      port: 9,
    });
    expect([login.privateKey, login.passphrase]).toEqual([undefined, undefined]);
  });
});
