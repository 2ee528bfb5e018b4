/**
 * @module Tests settings for which the system's `ssh` has no option: inline private keys, pinned host keys and
 * per-bastion settings. Secrets must not appear in arguments or files, and nothing may be left behind.
 */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import { raw } from "../../../src/host/shell/script.ts";
import type { HostError } from "../../../src/host/ssh/host-error.ts";
import type { SshLoginSettings } from "../../../src/host/ssh/login/login.ts";
import { resolveLogin } from "../../../src/host/ssh/login/login-defaults.ts";
import type { Session, SessionPool } from "../../../src/host/ssh/session.ts";
import { createSessionPool } from "../../../src/host/ssh/session-pool.ts";
import { checkLabRequirements } from "../../support/lab/available.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";

const lab = labHosts(2);
const gate = () => lab.hosts[0];
const target = () => lab.hosts[1];
const keyPassphrase = "pass phrase 4711";
const password = "gate word 4712";

let directory: string;
let keyText: string;
let pools: SessionPool[] = [];

type LoginOverrides = { [K in keyof SshLoginSettings]?: SshLoginSettings[K] | undefined };
function connect(changes: LoginOverrides): Session {
  const pool = createSessionPool();
  pools.push(pool);
  const { keyFile, knownHostsFile } = lab.lab;
  return pool.session(
    resolveLogin({
      host: "target",
      transport: "openssh",
      user: "deploy",
      privateKeyFile: keyFile,
      knownHostsFile,
      agent: false,
      sshConfigFile: "none",
      ...changes,
      address: changes.address ?? target().address,
    }),
  );
}
/** Returns the connection as the host reports it: `CLIENT CLIENT-PORT SERVER SERVER-PORT USER`. */
const queryConnection = async (session: Session): Promise<string[]> =>
  (await session.query(raw("echo $SSH_CONNECTION $(id -un)"))).stdout.toString().trim().split(" ");
const expectFailure = (work: Promise<unknown>): Promise<HostError> =>
  work.then(
    () => expect.fail("this should have failed"),
    (error: HostError) => error,
  );
const computeFingerprint = (key: string): string => {
  const file = join(directory, "fingerprint.pub");
  writeFileSync(file, `${key}\n`);
  return execFileSync("ssh-keygen", ["-l", "-f", file], { encoding: "utf8" }).split(" ")[1]!;
};
/** Returns the command lines of all local processes. */
const commandLines = (): string =>
  readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name))
    .map((pid) => {
      try {
        return readFileSync(`/proc/${pid}/cmdline`, "latin1").replaceAll("\0", " ");
      } catch {
        return "";
      }
    })
    .join("\n");
/** Returns the paths and contents of the files in the sessions' private directories. */
const privateFiles = (): string =>
  readdirSync(directory)
    .filter((name) => name.startsWith("conn3x-run-"))
    .flatMap((name) => readdirSync(join(directory, name)).map((file) => join(directory, name, file)))
    .map((file) => {
      try {
        return `${file}\n${readFileSync(file, "latin1")}`;
      } catch {
        return file;
      }
    })
    .join("\n");

beforeAll(async () => {
  if (checkLabRequirements() !== undefined) return;
  directory = mkdtempSync(join(tmpdir(), "conn3x-ways-"));
  // Keep the sockets separate from those of test files that run concurrently.
  process.env.XDG_RUNTIME_DIR = directory;
  const file = join(directory, "locked");
  execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", keyPassphrase, "-f", file]);
  keyText = readFileSync(file, "utf8");
  rmSync(file);
  const publicKey = readFileSync(`${file}.pub`, "utf8");
  for (const host of lab.hosts) await host.must("cat >>/home/deploy/.ssh/authorized_keys", publicKey);
  await gate().must(
    `useradd -m gate && echo 'gate:${password}' | chpasswd
     echo 'PasswordAuthentication yes' >/etc/ssh/sshd_config.d/zz-test.conf; systemctl reload ssh`,
  );
});
afterEach(async () => {
  await Promise.all(pools.map((pool) => pool.close()));
  pools = [];
});
afterAll(() => {
  if (directory) rmSync(directory, { recursive: true });
});

const inlineKeyLogin = (): LoginOverrides => ({
  privateKeyFile: undefined,
  privateKey: keyText,
  passphrase: keyPassphrase,
});

describeLab("an inline private key", () => {
  test("is loaded into a dedicated agent that exits with the session", async () => {
    const session = connect(inlineKeyLogin());
    expect((await queryConnection(session))[4]).toBe("deploy");
    const running = commandLines();
    const files = privateFiles();
    expect(running).toContain(`ssh-agent -a ${directory}`);
    for (const secret of [keyPassphrase, keyText.split("\n")[2]!]) {
      expect(running).not.toContain(secret);
      expect(files).not.toContain(secret);
    }
    const socket = running
      .split("ssh-agent -a ")
      .find((text) => text.startsWith(directory))!
      .split(" ")[0]!;
    await pools[0]!.close();
    await expect.poll(() => commandLines().includes(socket)).toBe(false);
    expect(privateFiles()).not.toContain(socket);
  });

  test("causes the same errors as with the ssh2 transport if it is unusable", async () => {
    expect(
      await expectFailure(queryConnection(connect({ ...inlineKeyLogin(), passphrase: "wrong" }))),
    ).toMatchObject({
      code: "login_settings",
      message: "The passphrase for the private key private_key is incorrect",
    });
    expect(
      await expectFailure(queryConnection(connect({ ...inlineKeyLogin(), passphrase: undefined }))),
    ).toMatchObject({
      message: "The private key private_key is encrypted",
    });
    expect(
      await expectFailure(queryConnection(connect({ ...inlineKeyLogin(), privateKey: "nonsense" }))),
    ).toMatchObject({
      code: "login_settings",
    });
  });

  test("is offered without any keys from the local agent or key files", async () => {
    const other = join(directory, "other");
    execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", other]);
    const refused = await expectFailure(
      queryConnection(connect({ privateKeyFile: undefined, privateKey: readFileSync(other, "utf8") })),
    );
    expect(refused).toMatchObject({ code: "login_refused" });
  });
});

describeLab("a pinned host key", () => {
  test("is the only accepted key, whether given as a key or as a fingerprint", async () => {
    const key = target().hostKey.split(" ").slice(0, 2).join(" ");
    const nothing = { knownHostsFile: join(directory, "nothing") };
    expect((await queryConnection(connect({ ...nothing, hostKey: key })))[4]).toBe("deploy");
    expect((await queryConnection(connect({ ...nothing, hostKey: computeFingerprint(key) })))[4]).toBe(
      "deploy",
    );
    execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", join(directory, "wrong")]);
    const wrong = readFileSync(join(directory, "wrong.pub"), "utf8").split(" ").slice(0, 2).join(" ");
    for (const hostKey of [wrong, computeFingerprint(wrong)]) {
      const error = await expectFailure(queryConnection(connect({ hostKey })));
      expect(error).toMatchObject({ code: "host_key_changed", hostDown: true });
    }
    expect(await expectFailure(queryConnection(connect({ hostKey: "gibberish" })))).toMatchObject({
      code: "login_settings",
    });
  });
});

describeLab("bastions", () => {
  test("use their own settings and secrets", async () => {
    const key = gate().hostKey.split(" ").slice(0, 2).join(" ");
    const first = {
      address: gate().address,
      user: "gate",
      password,
      hostKey: key,
      privateKeyFile: "/dev/null",
    };
    const session = connect({ bastions: [first] });
    const [from, , , , user] = await queryConnection(session);
    expect([from, user]).toEqual([gate().address, "deploy"]);
    expect(commandLines()).toContain(gate().address);
    expect(commandLines()).not.toContain(password);
    expect(privateFiles()).not.toContain(password);
    expect(privateFiles()).toContain("-W");
    await pools[0]!.close();
    expect(privateFiles()).not.toContain("-W");
    await expect.poll(() => gate().must("pgrep -c -f '^sshd: gate'; true")).toBe("0\n");
  });

  test("can be chained, with each address resolved by the previous bastion", async () => {
    const inner = { address: "127.0.0.1", user: "plain", hostKey: computeFingerprint(gate().hostKey) };
    const bastions = [
      { address: gate().address, user: "gate", password, privateKeyFile: "/dev/null" },
      inner,
    ];
    const [from, , , , user] = await queryConnection(
      connect({ ...inlineKeyLogin(), bastions: bastions.slice(0, 1) }),
    );
    expect([from, user]).toEqual([gate().address, "deploy"]);
    const through = connect({
      bastions: [{ ...bastions[0]! }, { ...inner, privateKeyFile: lab.lab.keyFile }],
    });
    expect((await queryConnection(through))[0]).toBe(gate().address);
  });

  test("are named in errors about a refused login or a changed host key", async () => {
    const refused = await expectFailure(
      queryConnection(connect({ bastions: [{ address: gate().address, user: "nobody" }] })),
    );
    expect(refused).toMatchObject({ code: "login_refused", host: "target" });
    expect(refused.message).toContain(
      `Cannot reach target through its jump host: ${gate().address} refused the login`,
    );
    const changed = await expectFailure(
      queryConnection(
        connect({ bastions: [{ address: gate().address, hostKey: computeFingerprint(target().hostKey) }] }),
      ),
    );
    expect(changed.message).toContain(
      `Cannot reach target through its jump host: The host key of ${gate().address}`,
    );
    const nothing = await expectFailure(
      queryConnection(connect({ address: "127.0.0.1", port: 9, bastions: [{ address: gate().address }] })),
    );
    expect(nothing).toMatchObject({ code: "unreachable" });
  });

  test("use the login's key and known_hosts file with proxy_jump, as with the ssh2 transport", async () => {
    const [from] = await queryConnection(connect({ proxyJump: `plain@${gate().address}:22` }));
    expect(from).toBe(gate().address);
    expect((await queryConnection(connect({ proxyJump: "none" })))[0]).not.toBe(gate().address);
  });
});
