/** Tests OpenSSH 10.4 or later, whose `sshd -T` prints the keywords in mixed case, and post-quantum key exchange. */
import { afterEach, beforeAll, expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createCircuitFixture } from "../circuit-fixture.ts";
import { createStepRunner } from "../claims/step-runner.ts";
import { createKindFixtureOn } from "../kind-fixture.ts";
import { useClientOf } from "./host-client.ts";

describeLab("the newest OpenSSH", () => {
  const lab = labHosts(1);
  lab.useProfile("unstable");
  const { host, ssh, apply, problem, settled, planProblems } = createKindFixtureOn(lab);
  const sh = async (script: string) => (await host().must(`set -e\n${script}`)).trim();
  const restart = "systemctl reset-failed ssh; systemctl restart ssh";
  const configure = (text: string) =>
    host().must(`cat >/etc/ssh/sshd_config.d/50-test.conf; ${restart}`, text);
  const secondFile = "AuthorizedKeysFile .ssh/authorized_keys /etc/ssh/keys/%u\n";
  const client = "ssh -nF none -i /root/kim -o BatchMode=yes -o StrictHostKeyChecking=no";
  const logIn = (options = "") => sh(`${client} ${options} kim@127.0.0.1 echo accepted 2>&1 || :`);

  let key: string;
  beforeAll(async () => {
    expect(await sh("sshd -T")).toMatch(/^AuthorizedKeysFile /m);
    key = await sh(`useradd -m -p '*' kim; mkdir /etc/ssh/keys
ssh-keygen -qt ed25519 -N '' -f /root/kim; cat /root/kim.pub`);
  });
  afterEach(() => sh(`rm -f /etc/ssh/sshd_config.d/[05]0-* /etc/ssh/keys/*; ${restart}`));

  test("absent revokes a key in a second AuthorizedKeysFile", async () => {
    await configure(secondFile);
    await sh("cp /root/kim.pub /etc/ssh/keys/kim");
    expect(await logIn()).toMatch(/accepted$/);
    await settled("authorized_key", { user: "kim", key, state: "absent" });
    expect(await logIn()).toContain("Permission denied");
  });

  test("a plan warns before a key is added to a file that sshd also reads for root", async () => {
    await configure("AuthorizedKeysFile .ssh/authorized_keys /etc/ssh/keys/all\n");
    const problems = await planProblems("authorized_key", { user: "kim", key, path: "/etc/ssh/keys/all" });
    expect(problems).toMatchObject([{ code: "shared-key-file" }]);
  });

  test.each([
    ["AllowUsers nobody", "login-access-removed"],
    ["AuthorizedKeysFile /etc/ssh/keys/%u", "login-access-removed"],
    ["Port 2222", "login-access-removed"],
    ["AuthenticationMethods publickey,password", "access-not-verified"],
  ])("a plan warns about a file with %s", async (line, code) => {
    const file = { path: "/etc/ssh/sshd_config.d/50-test.conf", content: `${line}\n` };
    expect(await planProblems("file", file)).toMatchObject([{ code }]);
  });

  test("a plan warns of a locked password only without PAM", async () => {
    const locked = { name: "deploy", locked: true };
    expect(await planProblems("user", locked)).toEqual([]);
    await configure("UsePAM no\n");
    expect(await planProblems("user", locked)).toMatchObject([{ code: "login-access-removed" }]);
  });

  test("the removal of a group step keeps the membership that AllowGroups requires", async () => {
    await sh("groupadd -U deploy,plain remote");
    await configure("AllowGroups remote\n");
    const { run } = createStepRunner(lab);
    await run({ remote: ["group", 'name = "remote"; members = ["deploy", "plain"]'] }, "apply -auto-approve");
    await run({}, "apply -auto-approve");
    expect(await sh("getent group remote")).toMatch(/:deploy$/);
  });

  test("the removal of a user step warns about a key in a second file", async () => {
    await configure(secondFile);
    await sh("cp /root/kim.pub /etc/ssh/keys/kim");
    const { run } = createStepRunner(lab);
    await run({ kim: ["user", 'name = "kim"'] }, "apply -auto-approve");
    expect(JSON.stringify(await run({}, "plan"))).toContain("can still log in with any SSH key");
  });

  test("connects to a host that accepts only ML-KEM", async () => {
    await configure("KexAlgorithms mlkem768x25519-sha256\n");
    await settled("directory", { path: "/srv/a", ssh: ssh({ ssh_config_file: "none" }) });
  });

  test("the error of a host that accepts only sntrup761 names a transport that works", async () => {
    const algorithm = "sntrup761x25519-sha512";
    const advice = 'transport = "openssh"';
    expect(problem(await apply("sshd", { name: "kex", settings: { KexAlgorithms: algorithm } }))).toContain(
      advice,
    );
    await configure(`KexAlgorithms ${algorithm}\n`);
    const directory = (more = {}) => ({ path: "/srv/a", ssh: ssh({ ssh_config_file: "none", ...more }) });
    expect(problem(await apply("directory", directory()))).toContain(
      `It offers: ${algorithm}.\nTry ${advice}`,
    );
    useClientOf(host());
    await settled("directory", directory({ transport: "openssh" }));
  });

  test("conn3x//sshd keeps the host's stricter values", async () => {
    await configure(`KexAlgorithms curve25519-sha256,diffie-hellman-group14-sha256
MACs hmac-sha2-512-etm@openssh.com
LoginGraceTime 20
ClientAliveInterval 15
`);
    const { run } = createCircuitFixture(lab, 'module "sshd" { source = "conn3x//sshd" }');
    await run("apply -auto-approve");
    const settings = await sh(
      "sshd -T | grep -E '^(KexAlgorithms|Macs|LoginGraceTime|ClientAliveInterval) ' | sort",
    );
    expect(settings.split("\n")).toEqual([
      "ClientAliveInterval 15",
      "KexAlgorithms curve25519-sha256",
      "LoginGraceTime 20",
      "Macs hmac-sha2-512-etm@openssh.com",
    ]);
    await run("plan -detailed-exitcode");
  });

  test("conn3x//fail2ban writes a jail for every port of sshd", async () => {
    await configure("Port 22\nPort 2222\n");
    const { run } = createCircuitFixture(lab, 'module "fail2ban" { source = "conn3x//fail2ban" }');
    // The profile has no package for fail2ban, so the handler fails after the file has been written.
    await run("apply -auto-approve -step=test/fail2ban/jails", 1);
    expect(await sh("grep ^port /etc/fail2ban/jail.d/conn3x.local")).toBe("port = 22,2222");
  });
});
