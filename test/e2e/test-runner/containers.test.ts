/** Runs `conn3x test` on containers and on a lab host. Podman's own lists show which containers and networks exist. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import { podman } from "../../support/lab/container.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { must, run, until } from "../../support/lab/run.ts";
import { ensureTestImage, type TestImage } from "../../support/lab/test-image.ts";
import { repositoryRoot } from "../circuits/lab-project.ts";
import { cliFile } from "../conn3x.ts";

const motdModule = `circuit "motd" {
  step "motd" {
    file {
      path    = "/etc/tested"
      content = "hello"
    }
  }
}`;

const container = (name: string, settings = "image = var.image") =>
  `host "${name}" {\ncontainer {\n${settings}\n}\n}\n`;
const setupRun = (command: string) =>
  `run "one" {\nsetup "script" {\ncommand { run = ${JSON.stringify(command)} }\n}\n}\n`;
const plainRun = 'run "one" {}\n';

let testImage: TestImage;

/**
 * Starts `conn3x test` in a new module, with an engine that logs its arguments.
 *
 * @param options.hook shell code that the engine runs before Podman
 */
function startTest(
  testFile: string,
  options: { args?: string[]; hook?: string; env?: NodeJS.ProcessEnv } = {},
) {
  const directory = mkdtempSync(join(tmpdir(), "conn3x-containers-"));
  const [engine, log] = [join(directory, "engine"), join(directory, "engine.log")];
  const wrapper = `#!/bin/sh\necho "$*" | head -n 1 >>${log}\n${options.hook ?? ""}\nexec ${podman} "$@"\n`;
  writeFileSync(engine, wrapper, { mode: 0o755 });
  writeFileSync(log, "");
  writeFileSync(join(directory, "main.circuit.hcl"), motdModule);
  writeFileSync(join(directory, "main.circuittest.hcl"), `variable "image" {}\n${testFile}`);
  const env = { ...process.env, ...testImage.env, CONN3X_CONTAINER_ENGINE: engine, ...options.env };
  const child = spawn(process.execPath, [cliFile, "test", ...(options.args ?? [])], { cwd: directory, env });
  let output = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk) => (output += chunk));
  const closed = once(child, "close");
  const listCalls = () => readFileSync(log, "utf8").trim().split("\n");
  const getId = () => /^network create .* conn3x-test-(\w+)$/m.exec(listCalls().join("\n"))?.[1];
  /** Returns the names of this run's containers and network, with `ID` for their random part. */
  async function listObjects(): Promise<string[]> {
    const containers = await must([podman, "ps", "--all", "--format={{.Names}}"]);
    const networks = await must([podman, "network", "ls", "--format={{.Name}}"]);
    const id = getId()!;
    const names = `${containers}${networks}`.split("\n").filter((name) => name.includes(id));
    return names.map((name) => name.replace(id, "ID")).sort();
  }
  onTestFinished(async () => {
    child.kill("SIGKILL");
    if (getId()) await run([podman, "network", "rm", "--force", `conn3x-test-${getId()}`]);
    rmSync(directory, { recursive: true, force: true });
  });
  return {
    child,
    listCalls,
    listObjects,
    /** Waits until a host has the file /started. */
    waitForStart: (host: string) =>
      until(`${host} runs its script`, 120, async () => {
        expect(child.exitCode, output).toBeNull();
        const name = `conn3x-test-${getId()}-${host}`;
        return (await run([podman, "exec", name, "test", "-e", "/started"])).status === 0;
      }),
    /** Waits for the exit status, and returns the output with single spaces between words. */
    async expectExit(status: number | null): Promise<string> {
      expect((await closed)[0], output).toBe(status);
      return output.replace(/[\s│]+/g, " ");
    },
  };
}

describeLab("conn3x test on real hosts", { timeout: 300_000 }, () => {
  const lab = labHosts(1);
  beforeAll(async () => {
    testImage = await ensureTestImage();
  }, 900_000);

  test("boots hosts that reach each other by name, and removes them", async () => {
    const started = startTest(`${container("web")}${container("db")}run "one" {
  setup "server" {
    command { run = "systemd-run --unit=httpd --service-type=forking busybox httpd -h /etc" }
  }
  read "self" {
    query { run = "hostname; systemctl is-active multi-user.target" }
  }
  read "peers" {
    query { run = "for h in web db; do getent hosts $h | cut -d' ' -f1; busybox wget -qO- http://$h/hostname | xargs; done" }
  }
  assert {
    condition     = split("\\n", trimspace(read.self.stdout)) == tolist([host.name, "active"])
    error_message = "The host has another name, or has not booted."
  }
  assert {
    condition     = read.peers.stdout == "\${hosts.web.address}\\nweb\\n\${hosts.db.address}\\ndb\\n"
    error_message = "A peer is unreachable."
  }
}`);
    const output = await started.expectExit(0);
    expect(output).toContain("1 passed");
    expect(output).toContain("Left on db after the destroy: units: httpd.service main.");
    expect(await started.listObjects()).toEqual([]);
    const calls = started.listCalls().filter((call) => /^(?:run|container|pull|network create) /.test(call));
    expect(calls.map((call) => call.split(" ")[0])).toEqual(["network", "run", "run", "container"]);
  });

  test("lists the leftovers and removes the container after a failed assertion", async () => {
    const script = String.raw`apt-get install -y tree; useradd --system ghost; mkdir -p /srv/left/a /var/log/left
touch "$(printf '/opt/a\n\033[2Jpackage b')"; systemd-run --unit=left sleep 600`;
    const failing =
      'assert {\ncondition = step.motd.content == "bye"\nerror_message = "Wrong greeting."\n}\n';
    const started = startTest(container("web") + setupRun(script).replace(/}\n$/, `${failing}}\n`));
    const output = await started.expectExit(1);
    expect(output).toContain("Wrong greeting.");
    expect(output).toContain(
      "files: /opt/a␊␛[2Jpackage b, /srv/left packages: tree units: left.service accounts: user ghost, group ghost",
    );
    expect(await started.listObjects()).toEqual([]);
  });

  test("removes the container after an interrupt during the start", async () => {
    const started = startTest(container("web") + plainRun, { hook: '[ "$1" != run ] || kill -INT $PPID' });
    await started.expectExit(1);
    expect(started.listCalls().filter((call) => call.startsWith("run "))).toHaveLength(1);
    expect(await started.listObjects()).toEqual([]);
  });

  test("removes the container after two interrupts during a command", async () => {
    const started = startTest(container("web") + setupRun("touch /started; sleep 600"));
    await started.waitForStart("web");
    started.child.kill("SIGINT");
    await Promise.race([once(started.child.stdout, "data"), once(started.child.stderr, "data")]);
    started.child.kill("SIGINT");
    await started.expectExit(1);
    expect(await started.listObjects()).toEqual([]);
  });

  test("removes the containers of a killed run, but not those of a running or kept one", async () => {
    const runAnother = () => startTest(container("web", 'image = "localhost/none"') + plainRun).expectExit(1);
    const kept = startTest(container("web") + plainRun, { args: ["-keep"] });
    const killed = startTest(container("web") + setupRun("touch /started; sleep 600"));
    const [, name, removal] = / exec -it (\S+) sh To remove it, run: (\S+ rm -f \S+)/.exec(
      await kept.expectExit(0),
    )!;
    await killed.waitForStart("web");
    await runAnother();
    expect(await killed.listObjects()).toEqual(["conn3x-test-ID", "conn3x-test-ID-web"]);
    expect(await kept.listObjects()).toEqual(["conn3x-kept-ID-web", "conn3x-test-ID"]);
    expect(await must([podman, "exec", name!, "cat", "/etc/tested"])).toBe("hello");

    killed.child.kill("SIGKILL");
    await killed.expectExit(null);
    await must(["sh", "-c", removal!]);
    await runAnother();
    expect([await killed.listObjects(), await kept.listObjects()]).toEqual([[], []]);
  });

  test("reports a missing engine", async () => {
    const env = { PATH: "/nonexistent", CONN3X_CONTAINER_ENGINE: "" };
    const output = await startTest(container("web") + plainRun, { env }).expectExit(1);
    expect(output).toContain("neither podman nor docker is on the PATH");
  });

  test("reports a missing image and a missing init, and removes the other hosts", async () => {
    const hosts = [
      container("good"),
      container("absent", 'image = "localhost/none"'),
      container("bare", 'image = var.image\noptions = ["--tmpfs=/usr/sbin:notmpcopyup"]'),
    ];
    const started = startTest(hosts.join("") + plainRun);
    const output = await started.expectExit(1);
    expect(output).toContain('The image "localhost/none" of host "absent" is not on this machine.');
    expect(output).toContain('of host "bare" does not contain /sbin/init.');
    expect(await started.listObjects()).toEqual([]);
  });

  test("reports an init that exits", async () => {
    const host = container("web", 'image = var.image\noptions = ["--entrypoint=/bin/sleep"]');
    const started = startTest(host + plainRun);
    expect(await started.expectExit(1)).toMatch(/its init exited with status 1\. .*missing operand/);
    expect(await started.listObjects()).toEqual([]);
  });

  test("boots the image of the example", async () => {
    const image = `localhost/conn3x-lab-example-${process.pid}`;
    onTestFinished(async () => void (await run([podman, "rmi", "--force", image])));
    const options = [
      `--build-arg=BASE=${testImage.image}`,
      "--network=none",
      "--layers=false",
      `--tag=${image}`,
    ];
    const env = { PATH: process.env.PATH!, ...testImage.env };
    await must([podman, "build", ...options, join(repositoryRoot, "examples/test-image")], { env });
    await startTest(container("web", `image = "${image}"`) + setupRun("curl --version")).expectExit(0);
  });

  test("changes an existing host, and destroys its objects afterwards", async () => {
    const [host] = lab.hosts;
    const started = startTest(`host "old" {
  existing {
    address          = "${host.address}"
    user             = "deploy"
    become           = true
    private_key_file = "${lab.lab.keyFile}"
    known_hosts_file = "${lab.lab.knownHostsFile}"
  }
}
${plainRun}${setupRun("cp /etc/tested /opt/copy").replace('"one"', '"two"')}`);
    expect(await started.expectExit(0)).toContain("Left on old after the destroy: files: /opt/copy main.");
    expect(await host.must("cat /opt/copy; [ ! -e /etc/tested ]")).toBe("hello");
    expect(started.listCalls()).toEqual([""]);
  });
});
