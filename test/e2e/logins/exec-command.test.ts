/** Manages a Podman container and a chroot, neither of which is reached through SSH. */
import { hash, randomBytes } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { ensureBase } from "../../support/lab/base.ts";
import { type Container, podman, startContainer } from "../../support/lab/container.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { must } from "../../support/lab/run.ts";
import { builtProgram } from "../../support/program.ts";

/** Podman waits while another test imports an image, so the login may take long. */
function configure(address: string, command: readonly string[], body: string, ssh = "") {
  const cwd = mkdtempSync(join(tmpdir(), "conn3x-exec-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  writeFileSync(
    join(cwd, "main.circuit.hcl"),
    `circuit "app" {\nhosts = { box = "${address}" }\nssh {\nconnect_timeout = 90\nexec_command = ${JSON.stringify(command)}\n${ssh}\n}\n${body}\n}\n`,
  );
  const run = async (...args: readonly string[]) => {
    const { status, stdout, stderr } = await builtProgram.run(args, { cwd });
    return { status, output: (stdout + stderr).replace(/\s+/g, " ") };
  };
  return { cwd, run, apply: () => run("apply", "-auto-approve") };
}

const step = (name: string, kind: string, settings: string, rest = "") =>
  `step "${name}" {\n${kind} {\n${settings}\n}\n${rest}\n}\n`;

describeLab("exec_command", () => {
  const exec = [podman, "exec", "-i", "%h"];
  let container: Container;
  beforeAll(async () => {
    container = await startContainer(await ensureBase());
  });
  afterAll(() => container.remove());

  test("configures a container without sudo, reverts drift and destroys", async () => {
    await container.must("rm /usr/bin/sudo");
    const { cwd, run, apply } = configure(
      container.name,
      exec,
      step("large", "file", 'path = "/srv/large"\nsource = "large"') +
        step("web", "service", 'name = "lab-web"\nrunning = true') +
        step(
          "config",
          "file",
          'path = "/etc/lab-web/config"\ncontent = host.facts.hostname',
          "notify = [handler.reload]",
        ) +
        'handler "reload" {\nservice {\nname = "lab-web"\naction = "reload"\n}\n}',
      "become = true",
    );
    const large = randomBytes(20_000_000);
    writeFileSync(join(cwd, "large"), large);
    expect(await apply()).toMatchObject({ status: 0 });
    expect(await container.must("sha256sum </srv/large")).toContain(hash("sha256", large));
    expect((await run("plan")).output).toContain("No changes.");

    await container.must("echo edited >/etc/lab-web/config; systemctl reload lab-web");
    expect(await apply()).toMatchObject({ status: 0 });
    expect(await container.must("cat /run/lab-web/served")).toBe((await container.must("uname -n")).trim());
    expect(await run("destroy", "-auto-approve")).toMatchObject({ status: 0 });
    expect(await container.must("ls /srv")).not.toContain("large");
  });

  test("runs as the user that the command selects, and rejects another one", async () => {
    const whoami = step("who", "command", 'run = "id -un >/tmp/who"');
    const asUser = [podman, "exec", "-i", "-u", "%r", "%h"];
    expect(await configure(container.name, asUser, whoami, 'user = "plain"').apply()).toMatchObject({
      status: 0,
    });
    expect(await container.must("cat /tmp/who")).toBe("plain\n");
    const { output } = await configure(container.name, exec, whoami, 'user = "plain"').apply();
    expect(output).toContain("exec_command runs as root");
  });

  test("kills a command that exceeds its timeout", async () => {
    const { status, output } = await configure(
      container.name,
      exec,
      step("slow", "command", 'run = "sleep 4321"\ntimeout = 1'),
    ).apply();
    expect(status).toBe(1);
    expect(output).toMatch(/timed out|within 1 s/i);
    expect(await container.must("cat /proc/[0-9]*/cmdline")).not.toContain("4321");
  });

  test("finishes the running step after an interrupt, and starts no other", async () => {
    const { cwd } = configure(
      container.name,
      exec,
      step("first", "command", 'run = "touch /srv/started; sleep 3; touch /srv/first"') +
        step("second", "command", 'run = "touch /srv/second"'),
    );
    // Like a terminal, the wrapper signals the whole process group.
    const script = `set -m; "$@" & until ${podman} exec ${container.name} test -e /srv/started; do kill -0 $! || exit; sleep 0.1; done; kill -INT -- -$!; wait $!`;
    await builtProgram.spawn(
      "bash",
      ["-c", script, "bash", process.execPath, builtProgram.file, "apply", "-auto-approve"],
      { cwd },
    );
    expect(await container.must("cd /srv; ls -d first second 2>/dev/null || :")).toBe("first\n");
  });

  test.each([
    ["a missing container", "conn3x-missing", exec, [], "no such container"],
    ["a missing -i", "", [podman, "exec", "%h"], [], "passes on its standard input"],
    ["a missing program", "", ["conn3x-missing"], [], "in exec_command cannot be started"],
    ["-no-exec", "", exec, ["-no-exec"], "exec_command requires running a local program"],
  ])("explains %s", async (_, address, command, options, message) => {
    const { run } = configure(
      address || container.name,
      command,
      step("motd", "file", 'path = "/etc/motd"\ncontent = ""'),
    );
    expect((await run("plan", ...options)).output).toContain(message);
  });

  test("reports a lost connection if the container freezes or stops", async () => {
    for (const action of ["pause", "kill"]) {
      const own = await startContainer(await ensureBase(), ["sleep", "600"]);
      onTestFinished(own.remove);
      const slow = step("slow", "command", 'run = "touch /started; sleep 600"');
      const result = configure(own.name, exec, slow, "keepalive = 2").apply();
      await own.must("until [ -e /started ]; do sleep 0.1; done");
      await must([podman, action, own.name]);
      expect((await result).output, action).toMatch(/connection to \S+ was lost/);
    }
  });

  test("configures a chroot", async () => {
    const root = mkdtempSync(join(tmpdir(), "conn3x-chroot-"));
    const mounts = `mount -t overlay overlay -o lowerdir=${await ensureBase()},upperdir=$0/upper,workdir=$0/work $0/root
      mount -t proc proc $0/root/proc; mount --bind /dev $0/root/dev`;
    onTestFinished(
      async () => void (await must(["sh", "-c", "umount -R $0/root; rm -r --one-file-system $0", root])),
    );
    await must(["sh", "-ec", `mkdir $0/upper $0/work $0/root; ${mounts}`, root]);
    const { run, apply } = configure(
      join(root, "root"),
      ["/usr/sbin/chroot", "%h"],
      step("user", "user", 'name = "shop"') + step("tree", "package", 'name = "tree"'),
    );
    expect(await apply()).toMatchObject({ status: 0 });
    expect(readFileSync(join(root, "upper/etc/passwd"), "utf8")).toContain("\nshop:");
    expect(await must(["chroot", join(root, "root"), "tree", "--version"])).toContain("tree v");
    expect((await run("plan")).output).toContain("No changes.");
  });
});
