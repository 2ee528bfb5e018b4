/** Runs every command of `examples/typescript/README.md` in a copy of the repository, against a real host. */
import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { findEngines } from "../engines/engine.ts";
import { copyRepository } from "../support/copy-repository.ts";
import { describeLab, labHosts } from "../support/lab/for-tests.ts";

const root = join(import.meta.dirname, "../..");
const tofu = findEngines().find(({ name }) => name === "tofu");

/** Copies the sources, and links the dependencies of the examples, because tests download nothing. */
function prepareCopy(): string {
  const copy = mkdtempSync(join(tmpdir(), "conn3x-readme-"));
  onTestFinished(() => rmSync(copy, { recursive: true, force: true }));
  copyRepository(copy);
  for (const project of ["standalone", "cdktn", "cdktf"]) {
    const directory = join(copy, "examples/typescript", project);
    const { dependencies, devDependencies } = JSON.parse(
      readFileSync(join(directory, "package.json"), "utf8"),
    );
    mkdirSync(join(directory, "node_modules"));
    for (const name of Object.keys({ ...dependencies, ...devDependencies }))
      symlinkSync(join(root, "node_modules", name), join(directory, "node_modules", name));
  }
  return copy;
}

describeLab("examples/typescript/README.md", () => {
  const lab = labHosts(1);

  test.runIf(tofu)("every command works", { timeout: 1_200_000 }, async () => {
    const [host] = lab.hosts;
    const copy = prepareCopy();
    const login = `user = "deploy", private_key_file = "${lab.lab.keyFile}", known_hosts_file = "${lab.lab.knownHostsFile}", agent = false`;
    const env = {
      ...process.env,
      PATH: `${dirname(tofu!.program)}:${process.env.PATH}`,
      npm_config_offline: "true",
      npm_config_ignore_scripts: "true",
      npm_config_cache: join(copy, ".npm"),
    };
    const page = readFileSync(join(root, "examples/typescript/README.md"), "utf8");
    for (const [, block] of page.matchAll(/^```sh\n(.*?)^```$/gms)) {
      const script = block!
        .replaceAll("192.0.2.10", host.address)
        .replaceAll('user = "me"', login)
        .replaceAll(" apply ", " apply -auto-approve ");
      const [error, output] = await new Promise<[unknown, string]>((resolve) =>
        execFile("sh", ["-ec", script], { cwd: copy, env }, (error, stdout, stderr) =>
          resolve([error, stdout + stderr]),
        ),
      );
      expect(error, output).toBeNull();
    }
    expect(
      await host.must("cat /run/mail/queue /etc/systemd/journald.conf.d/limit.conf /etc/office-token"),
    ).toBe("mail@web1\n# new1\n[Journal]\nSystemMaxUse=200M\nexample");
  });
});
