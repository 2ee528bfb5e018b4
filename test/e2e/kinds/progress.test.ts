/** Tests that a step which hangs on a real host shows its latest output line. */
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { cliFile } from "../conn3x.ts";
import { packageBuildFunctions } from "./apt-test-repository.ts";

const [tofu] = findEngines();

const hang = "until [ -e /tmp/continue ]; do sleep 0.2; done";

const hangingPackage = String.raw`${packageBuildFunctions}
c3x_pk x-hang 1; c3x_pk x-quick 1; dpkg-deb -R /srv/x-apt/x-hang_*.deb /tmp/x-hang
printf '#!/bin/sh\necho "Migrating the database"\n${hang}\n' >/tmp/x-hang/DEBIAN/postinst; chmod 755 /tmp/x-hang/DEBIAN/postinst
dpkg-deb --build /tmp/x-hang /srv/x-apt; c3x_index
rm -f /etc/apt/sources.list /etc/apt/sources.list.d/*; echo 'deb [trusted=yes] copy:/srv/x-apt ./' >/etc/apt/sources.list.d/x.list; apt-get -q update`;

/** The members of each circuit. Each has its own name for the host, so they run concurrently (X13), and one wait covers all of them. */
const circuits = {
  install: `step "quick" {\npackage {\nname = "x-quick"\n}\n}\nstep "hang" {\npackage {\nname = "x-hang"\n}\n}`,
  handler: `step "first" {\nnotify = [handler.hang]\ncommand {\nrun = "true"\n}\n}
handler "hang" {\ncommand {\nrun = "printf '10%%\\\\r20%% with '; printf %.8s \\"$TOKEN\\"; ${hang}"\nsecret_environment = { TOKEN = "hunter2-hunter2" }\n}\n}`,
  errors: `step "hang" {\ncommand {\nrun = "echo out; sleep 0.5; echo 'on stderr' >&2; ${hang}"\n}\n}`,
  flagged: `step "hang" {\ncommand {\nrun = "echo private | tr a-z A-Z; ${hang}"\nsensitive = true\n}\n}`,
  marked: `step "hang" {\ncommand {\nrun = "echo \${sensitive("private")} | tr a-z A-Z; ${hang}"\n}\n}`,
};

describeLab("progress of long steps", { timeout: 120_000 }, () => {
  const lab = labHosts(1);
  beforeAll(() => lab.hosts[0].must(hangingPackage));

  /** Applies the circuits, lets the steps continue once the output matches all patterns, and returns the output. */
  async function applyUntil(
    patterns: readonly RegExp[],
    options: readonly string[],
    isTerminal = false,
  ): Promise<string> {
    const [host] = lab.hosts;
    const directory = mkdtempSync(join(tmpdir(), "conn3x-progress-"));
    const login = (
      name: string,
    ) => `hosts = { ${name}1 = { address = "${host.address}", host_key = "${host.hostKey}" } }
ssh {\nuser = "deploy"\nprivate_key_file = "${lab.lab.keyFile}"\nagent = false\nbecome = true\n}`;
    const blocks = Object.entries(circuits).map(
      ([name, members]) => `circuit "${name}" {\n${login(name)}\n${members}\n}\n`,
    );
    writeFileSync(join(directory, "main.circuit.hcl"), blocks.join(""));
    await host.must("dpkg -P x-hang x-quick 2>&1; rm -f /tmp/continue");
    const words = [process.execPath, cliFile, "apply", "-auto-approve", ...options];
    const [file, ...args] = isTerminal
      ? ["script", "-qec", `stty cols 150 rows 30; ${words.join(" ")}`, "/dev/null"]
      : words;
    const child = spawn(file!, args, { cwd: directory, stdio: ["ignore", "pipe", "pipe"] });
    const status = new Promise((resolve) => child.on("close", resolve));
    const release = () => host.must("touch /tmp/continue").then(() => status);
    onTestFinished(() => release().then(() => rmSync(directory, { recursive: true, force: true })));
    let output = "";
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk) => (output += chunk));
    for (const pattern of patterns) await expect.poll(() => output, { timeout: 90_000 }).toMatch(pattern);
    expect(await release(), output).toBe(0);
    expect(output).not.toMatch(/PRIVATE|hunter2/);
    return output;
  }

  for (const engine of [undefined, tofu])
    test(`appends the line to the "Still" lines (${engine?.name ?? "embedded"})`, async () => {
      await applyUntil(
        [
          /install.*Still creating after \d+s: Migrating the database$/m,
          /handler.*Still running after \d+s: 20% with \(sensitive value\)$/m,
          /errors.*Still running after \d+s: on stderr$/m,
          /flagged.*Still running after \d+s$/m,
          /marked.*Still running after \d+s$/m,
        ],
        engine ? [`-engine=${engine.program}`] : [],
      );
    });

  test("adds the line to the apply_progress events", async () => {
    const output = await applyUntil([/"output":"Migrating the database"/], ["-json"]);
    expect(
      output
        .trim()
        .split("\n")
        .map((line) => JSON.parse(line)),
    ).toContainEqual(
      expect.objectContaining({
        type: "apply_progress",
        hook: expect.objectContaining({ output: "Migrating the database" }),
      }),
    );
  });

  test("streams every line of the commands and the package manager with -stream", async () => {
    const output = await applyUntil(
      [/install.* \| Migrating the database$/m, /errors.* \| out$/m, /errors.* \| on stderr$/m],
      ["-stream"],
    );
    expect(output.match(/ \| Unpacking x-hang/g)).toHaveLength(1);
    expect(output).toMatch(/handler.* \| 10%␍20% with \(sensitive value\)$/m);
  });

  test("shows the line in the live display after ten seconds", async () => {
    const output = await applyUntil([/\(\d+s\): Migrating the database/], [], true);
    expect(output).not.toMatch(/\(\d\.\ds\): /);
  });
});
